package io.kvorum.kubelet.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.kubelet.desired.SetupFailed;
import java.util.List;
import org.junit.jupiter.api.Test;

class SysctlRulesTest {
    private static Pod setting(String name, boolean isOnHostsNetwork) {
        return new PodBuilder()
                .withNewSpec()
                .withHostNetwork(isOnHostsNetwork)
                .withNewSecurityContext()
                .addNewSysctl(name, "1")
                .endSecurityContext()
                .endSpec()
                .build();
    }

    private static void assertForbidden(SysctlRules rules, Pod pod, String why) {
        assertThatThrownBy(() -> rules.check(pod))
                .isInstanceOfSatisfying(
                        SetupFailed.class,
                        rejection -> org.assertj.core.api.Assertions.assertThat(rejection.reason())
                                .isEqualTo("SysctlForbidden"))
                .hasMessageContaining(why);
    }

    private static void assertAllowed(SysctlRules rules, String name) {
        assertThatCode(() -> rules.check(setting(name, false))).doesNotThrowAnyException();
    }

    @Test
    void safeSysctlsAreAllowedForEveryPod() {
        assertAllowed(defaultRules(), "net.ipv4.tcp_keepalive_time");
        assertAllowed(defaultRules(), "kernel/shm_rmid_forced");
        assertAllowed(defaultRules(), "net.ipv4.ip_forward");
    }

    @Test
    void unsafeSysctlIsRejectedUntilTheNodeAllowsIt() {
        Pod pod = setting("net.core.somaxconn", false);

        assertForbidden(
                defaultRules(),
                pod,
                "\"net.core.somaxconn\" not allowlisted; to allow it on this node, set --kubelet-arg");
        assertAllowed(new SysctlRules(List.of("net.core.somaxconn")), "net.core.somaxconn");
        assertAllowed(new SysctlRules(List.of("kernel.msg*", "net.*")), "net/core/somaxconn");
        assertForbidden(new SysctlRules(List.of("net.core")), pod, "not allowlisted");
    }

    @Test
    void hostNetworkPodCannotSetNetworkSysctls() {
        assertForbidden(defaultRules(), setting("net.ipv4.tcp_syncookies", true), "not allowed with host net enabled");
    }

    private static SysctlRules defaultRules() {
        return new SysctlRules(KubeletOptions.ALLOWED_UNSAFE_SYSCTLS.defaultValue());
    }
}
