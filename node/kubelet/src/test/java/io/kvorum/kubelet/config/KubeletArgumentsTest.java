package io.kvorum.kubelet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.kubelet.config.KubeletConfig.Limits;
import io.kvorum.model.OperatorError;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KubeletArgumentsTest {
    @Test
    void maxPodsAndLogLimitsAreConfigurable() {
        Limits limits =
                applied(Map.of("max-pods", "50", "container-log-max-size", "1Mi", "container-log-max-files", "2"));

        assertThat(limits.maxPods()).isEqualTo(50);
        assertThat(limits.containerLogBytes()).isEqualTo(1 << 20);
        assertThat(limits.containerLogFiles()).isEqualTo(2);
        assertThat(limits.leaseRenewal()).isEqualTo(Limits.usual().leaseRenewal());
    }

    @Test
    void reservedResourcesAreNotAllocatable() {
        ReservedResources reserved = applied(
                        Map.of("system-reserved", "cpu=250m,memory=256Mi,pid=100", "kube-reserved", "memory=1Gi"))
                .reserved();

        assertThat(reserved.leftOf("cpu", new Quantity("2"))).isEqualTo(new Quantity("1750m"));
        assertThat(reserved.leftOf("memory", new Quantity("2Gi")).getNumericalAmount())
                .isEqualByComparingTo(new Quantity("768Mi").getNumericalAmount());
        assertThat(reserved.leftOf("memory", new Quantity("1Gi"))).isEqualTo(new Quantity("0"));
        assertThat(reserved.leftOf("pods", new Quantity("110"))).isEqualTo(new Quantity("110"));
    }

    @Test
    void memoryIsReservedUnlessAnAmountIsSet() {
        assertThat(allocatableMebibytes(Map.of(), true, 2048)).isEqualTo(1600);
        assertThat(allocatableMebibytes(Map.of("kube-reserved", "cpu=1"), false, 2048))
                .isEqualTo(1792);
        assertThat(allocatableMebibytes(Map.of(), false, 512)).isEqualTo(384);
        assertThat(allocatableMebibytes(Map.of("system-reserved", "memory=0"), true, 2048))
                .isEqualTo(2048);
    }

    private static long allocatableMebibytes(Map<String, String> arguments, boolean isServer, long mebibytes) {
        long bytes = mebibytes << 20;
        return applied(arguments).reservingMemory(isServer, bytes).reserved().leftOf("memory", bytes) >> 20;
    }

    @Test
    void invalidValueIsRejectedWithTheArgumentName() {
        for (Map.Entry<String, String> each : Map.of(
                        "max-pods",
                        "many",
                        "container-log-max-size",
                        "-1Mi",
                        "seccomp-default",
                        "maybe",
                        "kube-reserved",
                        "much",
                        "system-reserved",
                        "cpu=250m,memory=-1Gi")
                .entrySet()) {
            assertThatThrownBy(() -> applied(Map.of(each.getKey(), each.getValue())))
                    .isInstanceOf(OperatorError.class)
                    .hasMessageContaining("--kubelet-arg " + each.getKey())
                    .hasMessageContaining(each.getValue());
        }
    }

    @Test
    void allowedSysctlsReplaceTheDefaults() {
        Map<String, String> arguments = Map.of("allowed-unsafe-sysctls", "net.core.somaxconn, kernel.msg*,");

        assertThat(applied(arguments).security().sysctls().allowedUnsafe())
                .containsExactly("net.core.somaxconn", "kernel.msg*");
        assertThat(applied(Map.of()).security().sysctls().allowedUnsafe()).contains("net.ipv4.ip_forward");
    }

    @Test
    void seccompDefaultConfinesContainersWithoutAProfile() {
        assertThat(Limits.usual().security().seccompByDefault()).isFalse();
        assertThat(applied(Map.of("seccomp-default", "true")).security().seccompByDefault())
                .isTrue();
    }

    private static Limits applied(Map<String, String> arguments) {
        return Limits.of(KubeletSettings.given(arguments));
    }
}
