package io.kvorum.e2e.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.StepByStep;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Makes the calls of the Ansible roles for K3s, and of k3sup, in their air-gapped modes. The steps build on each other. */
@Tag("programs")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ProvisioningToolsTest {
    private static final String INSTALL = "INSTALL_K3S_SKIP_DOWNLOAD=true k3s-install.sh";

    @RegisterExtension
    static final StepByStep STEPS = new StepByStep();

    @RegisterExtension
    private static final SystemdHosts hosts = new SystemdHosts("prov", "10.77.3", 2);

    @Test
    @Order(1)
    void servicesAreInstalledBeforeTheyAreConfigured() throws IOException {
        hosts.provideUnpacked("h1", "h2");
        for (String host : List.of("h1", "h2")) {
            hosts.root(
                    host, "install %s/download/stable/{k3s,k3s-install.sh} /usr/local/bin".formatted(hosts.releases()));
        }

        hosts.root("h1", "INSTALL_K3S_SKIP_ENABLE=true " + INSTALL);
        hosts.root("h2", "INSTALL_K3S_SKIP_ENABLE=true INSTALL_K3S_EXEC=agent " + INSTALL);

        assertThat(hosts.root("h2", "k3s --version")).matches("(?s)k3s version v\\d+\\.\\d+\\.\\d+\\+\\S+ .*");
        assertThat(hosts.tryRoot("h2", "systemctl is-active k3s-agent").out()).isEqualTo("inactive\n");
    }

    @Test
    @Order(2)
    void aUnitHasGlobalFlagsAndAnAgentGetsItsTokenLater() {
        hosts.root("h1", """
            sed -i 's|^ExecStart=.*|ExecStart=/usr/local/bin/k3s --debug --data-dir /var/lib/rancher/k3s server --disable traefik|' /etc/systemd/system/k3s.service
            systemctl daemon-reload; systemctl enable --now k3s
            """);
        configureAgent();

        hosts.awaitReady("h1", "k3s kubectl get nodes", "h2");
        assertThat(hosts.root("h1", "k3s kubectl get nodes -l node-role.kubernetes.io/control-plane=true -o name"))
                .isEqualTo("node/h1\n");
        assertThat(hosts.root("h1", "cat /etc/rancher/k3s/k3s.yaml")).contains("server: https://127.0.0.1:6443");
    }

    private static void configureAgent() {
        String token =
                hosts.root("h1", "cat /var/lib/rancher/k3s/server/node-token").strip();
        hosts.root("h2", """
            INSTALL_K3S_SKIP_START=true INSTALL_K3S_EXEC='agent --server %s' %s
            echo K3S_TOKEN=%s >>/etc/systemd/system/k3s-agent.service.env
            systemctl daemon-reload; systemctl restart k3s-agent
            """.formatted(hosts.lab().url("h1"), INSTALL, token));
    }

    @Test
    @Order(3)
    void aSecondRunRepeatsTheCallsWhileTheAgentRuns() {
        hosts.root("h2", "INSTALL_K3S_SKIP_ENABLE=true INSTALL_K3S_EXEC=agent " + INSTALL);
        configureAgent();

        assertThat(hosts.root("h2", "systemctl is-active k3s-agent")).isEqualTo("active\n");
    }

    @Test
    @Order(4)
    void aCleanupScriptFindsTheShimsAndIptables() {
        hosts.kubectl("h1", "run web --image=nginx --overrides='{\"spec\": {\"nodeName\": \"h2\"}}'");
        hosts.root("h1", "kubectl wait pod/web --for=condition=Ready --timeout=100s");

        assertThat(hosts.root("h2", "systemctl stop k3s-agent; ps -e -o args="))
                .containsPattern("k3s/data/[^/]+/bin/containerd-shim");
        hosts.root("h2", "PATH=/var/lib/rancher/k3s/data/current/bin/aux:$PATH; iptables-save | iptables-restore");

        assertThat(hosts.root("h2", "k3s-agent-uninstall.sh >&2; ps -e -o args="))
                .doesNotContain("nginx", "containerd", "kvorum-");
    }
}
