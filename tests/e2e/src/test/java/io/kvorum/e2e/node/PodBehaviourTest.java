package io.kvorum.e2e.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests many kinds of pods on one node through kubectl. All pods are created at once. */
class PodBehaviourTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    private static final Lab lab = new Lab("qa2", "10.92.0", 1);

    private static OneServer server;

    @BeforeAll
    static void start() throws IOException {
        // A user namespace can mount /proc only if the host has an uncovered one, and the lab mounts its boot ID there.
        lab.exec("h1", SOON, "sh", "-ec", "mkdir /run/proc; mount -t proc proc /run/proc")
                .expectSuccess();
        server = OneServer.start(lab);
        server.apply(resource("pods.yaml"));
    }

    @Test
    void volumesAndEnvironmentVariablesMatchTheSpec() {
        ready("everything");
        assertThat(server.kubectl("logs", "everything").strip())
                .isEqualTo("hello-world one 250 64 everything $(LATER)");
        assertThat(sh("everything", "cat /cm/a /sub/x.conf /sec/pw /proj/deep/a /down/label"))
                .isEqualTo("one" + "conf\n" + "hunter2" + "one" + "everything");
        assertThat(sh("everything", "id -u; id -g; id -G")).isEqualTo("1000\n3000\n3000 2000 4000\n");
        assertThat(sh("everything", "touch /disk/mine; stat -c %g /disk/mine; df -m /mem | tail -1 | awk '{print $2}'"))
                .isEqualTo("2000\n8\n");
        assertThat(sh("everything", "touch /cm/x /sec/x /sub/x.conf 2>&1; stat -f -c %T /sec"))
                .contains("/cm/x: Read-only", "/sec/x: Read-only", "/sub/x.conf: Read-only")
                .endsWith("tmpfs\n");
        assertThat(sh("everything", "grep foo.example /etc/hosts; hostname"))
                .contains("1.2.3.4")
                .endsWith("myhost\n");
        server.kubectl("patch", "configmap", "settings", "-p", "{\"data\":{\"a\":\"two\"}}");
        Await.until("the new value", SOON, () -> sh("everything", "cat /cm/a").equals("two"));
    }

    @Test
    void aDefaultClaimKeepsItsDataAcrossPodsUntilItIsDeleted() {
        ready("db-0");
        assertThat(sh("db-0", "id -u; cat /data/starts")).isEqualTo("1000\nstarted\n");
        server.kubectl("delete", "pod", "db-0", "--grace-period=1");
        Await.until(
                "a second start with the first one's data",
                SOON,
                () -> server.tryKubectl("exec", "db-0", "--", "cat", "/data/starts")
                        .out()
                        .equals("started\nstarted\n"));
        String volume = server.kubectl("get", "pvc", "data-db-0", "-o", "jsonpath={.spec.volumeName}");
        Path directory = lab.path(
                "h1",
                server.kubectl("get", "pv", volume, "-o", "jsonpath={.spec.local.path}")
                        .strip());
        assertThat(directory).isDirectoryContaining("glob:**/starts");
        server.kubectl(
                "patch", "pvc", "data-db-0", "-p", "{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"2Gi\"}}}}");
        server.kubectl("wait", "--for=jsonpath={.status.capacity.storage}=2Gi", "pvc/data-db-0", "--timeout=60s");
        assertThat(server.kubectl("describe", "pvc", "data-db-0")).contains("selected-node: h1");
        assertThat(server.kubectl("describe", "pv", volume)).contains("2Gi").containsPattern("hostname in \\[h1]");

        server.kubectl("delete", "statefulset", "db");
        server.kubectl("delete", "pvc", "data-db-0", "--timeout=60s");

        Await.until(
                "the volume is removed",
                SOON,
                () -> server.tryKubectl("get", "pv", volume).err().contains("not found"));
        assertThat(directory).doesNotExist();
    }

    @Test
    @Tag("thorough")
    void aStatefulSetIsRolledOutAndBackByKubectl() {
        rolledOut();
        server.kubectl("set", "env", "statefulset/counter", "VERSION=2");
        rolledOut();
        assertThat(server.kubectl("rollout", "history", "statefulset/counter"))
                .containsPattern("(?m)^1 ")
                .containsPattern("(?m)^2 ");
        assertThat(sh("counter-1", "echo $VERSION")).isEqualTo("2\n");

        server.kubectl("rollout", "undo", "statefulset/counter");
        rolledOut();
        assertThat(sh("counter-1", "echo $VERSION")).isEqualTo("1\n");

        server.kubectl("scale", "statefulset/counter", "--replicas=1");
        server.kubectl("rollout", "restart", "statefulset/counter");
        rolledOut();
        assertThat(server.kubectl("get", "pods", "-l", "app=counter", "-o", "name"))
                .isEqualTo("pod/counter-0\n");
    }

    private static void rolledOut() {
        assertThat(server.kubectl("rollout", "status", "statefulset/counter", "--timeout=100s"))
                .contains("roll");
    }

    @Test
    void containerHasOnlyTheGrantedPrivileges() {
        ready("guarded");
        assertThat(sh("guarded", "touch /x 2>&1; grep -E 'CapEff|NoNewPrivs|Seccomp:' /proc/1/status"))
                .contains("Read-only file system")
                .contains("CapEff:\t0000000000000400")
                .contains("NoNewPrivs:\t1")
                .contains("Seccomp:\t2");
    }

    @Test
    void groupHostnameAndSysctlsMatchTheSpec() {
        ready("grouped");
        assertThat(sh("grouped", "id -u; id -g; hostname; cat /proc/sys/net/ipv4/tcp_keepalive_time"))
                .isEqualTo("0\n3000\ntill-1.tills.default.svc.cluster.local\n600\n");
    }

    @Test
    void aPodWithoutHostUsersHasItsOwnIdsAndOwnsItsVolumes() {
        ready("own-users");
        assertThat(sh("own-users", "cat /proc/self/uid_map; touch /data/file; stat -c %u /data /data/file /bin"))
                .matches(" +0 +[1-9]\\d{4,} +65536\n0\n0\n0\n");
    }

    @Test
    void aPodDoesNotRunWithLessIsolationThanRequested() {

        rejected("unsafe", "Failed", "SysctlForbidden", "forbidden sysctl: \"net.core.somaxconn\"");
    }

    private static void rejected(String pod, String phase, String reason, String message) {
        String events = "--field-selector=involvedObject.name=" + pod + ",reason=" + reason;
        Await.until(
                "the refusal of " + pod,
                SOON,
                () -> server.kubectl("get", "events", events, "-o", "jsonpath={.items[*].message}")
                        .contains(message));
        Await.until(
                "the phase of " + pod,
                SOON,
                () -> server.kubectl("get", "pod", pod, "-o", "jsonpath={.status.phase}")
                        .equals(phase));
    }

    @Test
    void initContainersAndSidecarsRunInOrder() {
        ready("ordered");
        assertThat(server.kubectl("get", "pod", "ordered")).containsPattern("ordered\\s+2/2\\s+Running");
        assertThat(server.kubectl("logs", "ordered", "-c", "first")).isEqualTo("first\n");
        becomes("badinit", "Init:Error|Init:CrashLoopBackOff");
    }

    @Test
    void postStartHookBlocksTheNextContainer() {
        ready("hooked");
        String[] starts = server.kubectl(
                        "get", "pod", "hooked", "-o", "jsonpath={.status.containerStatuses[*].state.running.startedAt}")
                .split(" ");
        assertThat(starts[0]).isLessThan(starts[1]);
        server.kubectl("delete", "pod", "hooked");
        assertThat(lab.exec("h1", Duration.ofSeconds(5), "cat", "/var/lib/hooked/log")
                        .out())
                .isEqualTo("post\npre\nterm\n");
    }

    @Test
    void terminationsAreReportedWithTheirReasons() {
        becomes("crash", "CrashLoopBackOff");
        assertThat(status("crash", "{.lastState.terminated.exitCode} {.lastState.terminated.message}"))
                .isEqualTo("4 last words\n");
        becomes("hungry", "OOMKilled");
        assertThat(status("hungry", "{.state.terminated.exitCode}")).isEqualTo("137");
        for (String pod : new String[] {"late", "nevermade"}) {
            Await.until(
                    "the deadline of " + pod,
                    SOON,
                    () -> server.kubectl("get", "pod", pod, "-o", "jsonpath={.status.phase} {.status.reason}")
                            .equals("Failed DeadlineExceeded"));
        }
    }

    @Test
    void startFailuresAreReportedWithTheirReasons() {
        becomes("noimage", "ErrImageNeverPull");
        becomes("badimage", "InvalidImageName");
        becomes("nosetting", "CreateContainerConfigError");
        assertThat(server.tryKubectl("logs", "badimage").expectFailure())
                .contains("is waiting to start: InvalidImageName");
    }

    @Test
    void probesRestartContainersAndControlReadiness() {
        Await.until(
                "a restart by the liveness probe",
                SOON,
                () -> !status("fading", "{.restartCount}").equals("0"));
        assertThat(server.kubectl("get", "pod", "gated")).containsPattern("gated\\s+0/1\\s+Running");
        sh("gated", "touch /ready");
        server.kubectl("wait", "--for=condition=Ready", "pod/gated", "--timeout=20s");
    }

    @Test
    void aRunningPodIsResized() {
        ready("sized");
        resize("sized", "{\"limits\":{\"memory\":\"64Mi\"}}");
        Await.until("the larger limit", SOON, () -> memoryLimit("sized").equals("67108864"));
        Await.until(
                "the status",
                SOON,
                () -> status("sized", "{.resources.limits.memory} {.restartCount}")
                        .equals("64Mi 0"));

        resize("sized", "{\"requests\":{\"cpu\":\"20m\"}}");
        Await.until(
                "the restart that the resize policy asks for",
                SOON,
                () -> status("sized", "{.resources.requests.cpu} {.restartCount}")
                        .equals("20m 1"));

        resize("sized", "{\"requests\":{\"cpu\":\"9000\"}}");
        String pending = "jsonpath={.status.conditions[?(@.type==\"PodResizePending\")].reason}";
        Await.until(
                "the refusal",
                SOON,
                () -> server.kubectl("get", "pod", "sized", "-o", pending).equals("Infeasible"));
        assertThat(status("sized", "{.allocatedResources.cpu}")).isEqualTo("20m");
    }

    private static void resize(String pod, String resources) {
        server.kubectl(
                "patch",
                "pod",
                pod,
                "--subresource=resize",
                "-p",
                "{\"spec\":{\"containers\":[{\"name\":\"main\",\"resources\":%s}]}}".formatted(resources));
    }

    private static String memoryLimit(String pod) {
        return sh(pod, "cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes")
                .strip();
    }

    @Test
    void aContainerIsRestartedByItsOwnRules() {
        ready("retried");
        assertThat(status("retried", "{.restartCount} {.lastState.terminated.exitCode}"))
                .isEqualTo("1 42");
    }

    @Test
    void repeatedEventsAreCounted() {
        Await.until(
                "a counted event",
                SOON,
                () -> server.kubectl(
                                "get",
                                "events",
                                "--field-selector=involvedObject.name=crash,reason=BackOff",
                                "-o",
                                "jsonpath={.items[*].count}")
                        .matches("[2-9]"));
    }

    @Test
    void podCanUseTheHostNetworkAndPidNamespace() {
        ready("onhost");
        assertThat(server.kubectl("get", "pod", "onhost", "-o", "jsonpath={.status.podIP}"))
                .isEqualTo(lab.address("h1"));
        assertThat(sh("onhost", "hostname; ps")).startsWith("h1\n").contains("containerd");
    }

    @Test
    void ephemeralContainerSeesTheProcessesOfItsTarget() {
        ready("guarded");
        server.kubectl(
                "debug",
                "guarded",
                "--image=busybox:1",
                "--target=main",
                "-c",
                "look",
                "--",
                "sh",
                "-c",
                "ps; echo done");
        Await.until(
                "the debugger's words",
                SOON,
                () -> server.tryKubectl("logs", "guarded", "-c", "look").out().contains("done"));
        assertThat(server.kubectl("logs", "guarded", "-c", "look")).contains("sleep 3600");
    }

    @Test
    void shorterGracePeriodOverridesALongerOne() {
        ready("stubborn");
        server.kubectl("delete", "pod", "stubborn", "--wait=false");
        long start = System.nanoTime();
        server.kubectl("delete", "pod", "stubborn", "--grace-period=1");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
    }

    @Test
    void staticPodRunsWhileItsManifestExists() throws IOException {
        Path file = lab.path("h1", "/var/lib/rancher/k3s/agent/pod-manifests/fixed.yaml");
        Files.createDirectories(file.getParent());
        Files.writeString(file, """
                apiVersion: v1
                kind: Pod
                metadata: {name: fixed}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "busybox:1", command: [sh, -c, "echo fixed; sleep 3600"]}]
                """);
        Await.until(
                "the mirror",
                SOON,
                () -> server.tryKubectl("get", "pod", "fixed-h1").exitCode() == 0);
        ready("fixed-h1");
        assertThat(server.kubectl("logs", "fixed-h1")).isEqualTo("fixed\n");
        String id = status("fixed-h1", "{.containerID}");

        server.kubectl("delete", "pod", "fixed-h1", "--wait=false");
        Await.until(
                "the mirror again",
                SOON,
                () -> server.tryKubectl("get", "pod", "fixed-h1").out().contains("Running"));
        assertThat(status("fixed-h1", "{.containerID}")).isEqualTo(id);

        Files.delete(file);
        Await.until(
                "the end",
                SOON,
                () -> server.tryKubectl("get", "pod", "fixed-h1").exitCode() != 0);
    }

    private static void ready(String pod) {
        server.kubectl("wait", "--for=condition=Ready", "pod/" + pod, "--timeout=60s");
    }

    private static String sh(String pod, String script) {
        return server.kubectl("exec", pod, "--", "sh", "-c", script);
    }

    private static String status(String pod, String path) {
        String ofFirst = path.replace("{.", "{.status.containerStatuses[0].");
        return server.kubectl("get", "pod", pod, "-o", "jsonpath=" + ofFirst);
    }

    private static void becomes(String pod, String shown) {
        Await.until(
                pod + " shown as " + shown,
                SOON,
                () -> server.kubectl("get", "pod", pod, "--no-headers")
                        .split("\\s+")[2]
                        .matches(shown),
                () -> server.kubectl("describe", "pod", pod));
    }

    private static String resource(String name) {
        try (InputStream in = PodBehaviourTest.class.getResourceAsStream("/" + name)) {
            if (in == null) {
                throw new IllegalStateException("no resource " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
