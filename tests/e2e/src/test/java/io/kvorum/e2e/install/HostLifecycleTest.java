package io.kvorum.e2e.install;

import static io.kvorum.e2e.fixture.SystemdHosts.COMMAND;
import static io.kvorum.e2e.fixture.SystemdHosts.INSTALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.StepByStep;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Installs the release on a host with systemd and no container runtime, and checks resource isolation, a crash, a shutdown and the uninstaller. The
 * steps build on each other. ./dev test vm covers the same on cgroup v2.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class HostLifecycleTest {
    private static final String HOST = "h1";
    private static final String JOB = """
            kubectl run batch --image=busybox --restart=Never -- sh -c 'trap "exit 0" TERM; sleep 9999 & wait'
            """;

    @RegisterExtension
    static final StepByStep STEPS = new StepByStep();

    @RegisterExtension
    private static final SystemdHosts machines = new SystemdHosts("life", "10.114.0", 1);

    private static String root(String script) {
        return machines.root(HOST, script).strip();
    }

    /** The value in the first of these files that the cgroup has: the file of cgroup v2, then that of v1. */
    private static String cgroupValue(String cgroup, String v2, String v1) {
        return root("cat $(find /sys/fs/cgroup -type f -regex '.*%s\\(\\.slice\\)?/\\(%s\\|%s\\)')"
                .formatted(cgroup, v2, v1));
    }

    private static void awaitPods() {
        Await.until(
                "the pods run",
                INSTALL,
                () -> machines.tryRoot(HOST, "kubectl exec database -- true; kubectl exec till -- true")
                                .exitCode()
                        == 0,
                () -> machines.journal(HOST));
    }

    @Test
    @Order(1)
    void installsWithTheBundledProgramsAndReportsItsVersion() throws IOException {
        Files.copy(
                Lab.repository().resolve("tests/vm/workload.yaml"),
                machines.lab().path(HOST, "/root").resolve("workload.yaml"));
        machines.provideUnpacked(HOST);
        root(
                "printf '[Service]\\nUMask=0077\\n' | install -D /dev/stdin /etc/systemd/system/k3s.service.d/strict.conf");
        assertThat(root("command -v containerd runc nft iptables || true")).isEmpty();

        machines.tryRoot(
                        HOST,
                        INSTALL,
                        "curl -sfL %s | sh -s - --disable=traefik --kubelet-arg=pod-max-pids=200 --kubelet-arg=system-reserved=memory=512Mi"
                                .formatted(machines.script()))
                .expectSuccess();
        machines.awaitReady(HOST, "kubectl get nodes", HOST);
        root("kubectl apply -f /root/workload.yaml");
        root(JOB);
        awaitPods();

        String version = root("kubectl get node h1 -o jsonpath={.status.nodeInfo.kubeletVersion}");
        assertThat(version).matches("v1\\.36\\.0\\+kvorum[1-9]\\d*\\.[0-9a-f]{8}.*");
        assertThat(root("kubectl exec till -- stat -c %a / /etc/resolv.conf")).isEqualTo("755\n644");
        assertThat(machines.tryRoot(HOST, "curl -sfL %s | K3S_URL=https://h1:6443 sh -".formatted(machines.script()))
                        .expectFailure())
                .contains("this host runs k3s, so k3s-agent was not installed");
        assertThat(root("k3s --version"))
                .startsWith("k3s version " + version + " (")
                .containsPattern("\nKvorum release \\d+\\.\\d+\\.\\d+");
        assertThat(root("cat /var/lib/rancher/k3s/agent/containerd/imported-archives"))
                .contains("mirrored-pause\\:3.6", "v1.28.5-k3s1");
    }

    @Test
    @Order(2)
    void podsAreLimitedAndWeightedByTheirQosClass() {
        long capacityKib = Long.parseLong(root("awk '$1 == \"MemTotal:\" { print $2 }' /proc/meminfo"));
        String till = root("kubectl get pod till -o jsonpath={.metadata.uid}").replace('-', '.');

        assertThat(cgroupValue("kubepods", "memory.max", "memory.limit_in_bytes"))
                .isEqualTo(Long.toString((capacityKib << 10) - (512L << 20)));
        assertThat(cgroupValue("besteffort", "cpu.weight", "cpu.shares")).isIn("1", "2");
        Await.until(
                "the class Burstable weighs 250m",
                COMMAND,
                () -> cgroupValue("burstable", "cpu.weight", "cpu.shares").matches("10|256"));
        assertThat(cgroupValue(till, "pids.max", "pids.max")).isEqualTo("200");
    }

    @Test
    @Order(3)
    void crashLeavesOneReportAndNoCoreFileAndPodsKeepRunning() {
        String containers = root("crictl ps -q --name main | sort");
        String crashed = root("systemctl show -p MainPID --value k3s");

        root("kill -SEGV " + crashed);

        Await.until(
                "the service has restarted",
                INSTALL,
                () -> root("systemctl show -p NRestarts -p ActiveState k3s | sort")
                        .equals("ActiveState=active\nNRestarts=1"),
                () -> machines.journal(HOST));
        assertThat(root("cat /var/log/k3s-crash.log")).contains("SIGSEGV", "CreateCoredumpOnCrash turned off");
        assertThat(root("ls /")).doesNotContain("core", "hs_err");
        root("systemctl restart k3s");
        assertThat(root("crictl ps -q --name main | sort")).isNotEmpty().isEqualTo(containers);
    }

    @Test
    @Order(4)
    void shutdownStopsPodsInPriorityOrderAndTheyReturnAfterTheBoot() {
        root(
                "kubectl wait --for=condition=Ready pod/batch pod/till pod/database --timeout=100s; mkdir -p /var/log/journal; journalctl --flush");

        // systemd's last SIGSTOP would also stop this process's parent outside the host, which then never reaps it.
        machines.lab().kill(HOST, "releases", "KILL");
        machines.tryRoot(HOST, "systemctl poweroff");
        Await.until("the host is off", COMMAND, () -> !machines.lab().isOn(HOST));
        machines.lab().powerOff(HOST);
        machines.lab().powerOn(HOST);
        awaitPods();

        assertThat(root("kubectl exec database -- cat /data/stopped")).isEqualTo("till\ndatabase");
        assertThat(root("kubectl get pod batch -o 'jsonpath={.status.phase} {.status.reason}'"))
                .isEqualTo("Failed Terminated");
        assertThat(root("kubectl get events --field-selector involvedObject.kind=Node"))
                .contains("NodeNotReady");
        assertThat(root("journalctl --no-pager"))
                .contains("all pods are stopped")
                .doesNotContain("timed out. Killing");
    }

    @Test
    @Order(5)
    void uninstallLeavesNoLogsStateCgroupsOrRules() {
        root("k3s-uninstall.sh");

        assertThat(root("""
                        find /var/log /run -maxdepth 1 -name pods -o -name 'container*' -o -name nri -o -name 'k3s*'
                        find /sys/fs/cgroup -name '*kubepods*'
                        %s/programs/bin/nft list ruleset
                        """.formatted(Distribution.DIRECTORY))).isEmpty();
    }
}
