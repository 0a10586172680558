package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code k3s doctor} on three servers and an agent: first healthy, then with each fault. All faults stay within a lab host. */
@Tag("ha")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DoctorTest {
    @RegisterExtension
    static final Lab LAB = new Lab("doctor", "10.176.0", 4);

    private static final ServerCluster CLUSTER = new ServerCluster(LAB);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String CONFIG = "/etc/rancher/k3s/config.yaml";
    private static final String TOKEN = "planted-cluster-token";
    private static final String S3_KEY = "planted-s3-key";
    private static final String SNAPSHOTS = "/var/lib/rancher/k3s/server/db/snapshots";

    /** Gives one process a slow disk and a clock that is ahead. Lab hosts share the kernel's clock, which must not change. */
    private static final String FAULT_LIBRARY = """
            #define _GNU_SOURCE
            #include <sys/syscall.h>
            #include <time.h>
            #include <unistd.h>
            int fdatasync(int fd) { usleep(40000); return syscall(SYS_fdatasync, fd); }
            int clock_gettime(clockid_t id, struct timespec *t) {
              int result = syscall(SYS_clock_gettime, id, t);
              if (id == CLOCK_REALTIME) t->tv_sec += 20;
              return result;
            }
            """;

    private final List<Runnable> repairs = new ArrayList<>();

    @BeforeAll
    static void startTwoServers() {
        for (String host : List.of("h1", "h2", "h3")) {
            sh(host, "mkdir -p /etc/rancher/k3s");
            write(host, CONFIG, "disable: [traefik]\ntoken: %s\netcd-s3-secret-key: %s\n".formatted(TOKEN, S3_KEY));
        }
        CLUSTER.form(List.of("h1", "h2"));
    }

    @AfterEach
    void repair() {
        repairs.reversed().forEach(Runnable::run);
    }

    @Test
    @Order(1)
    void reportsTwoServersAsAnEvenServerCount() {
        awaitFindings("h1", "server-count on a new host: the cluster has an even number of servers: 2");
    }

    @Test
    @Order(2)
    void healthyClusterHasNoFindings() {
        CLUSTER.join("h3", "h1");
        LAB.spawn(
                "h4",
                "kvorum",
                Distribution.command(
                        "k3s", "agent", "--server", "https://" + LAB.address("h1") + ":6443", "--token", TOKEN));
        CLUSTER.awaitReady("h3");
        Await.until(
                "the agent's Node",
                LIMIT,
                () -> CLUSTER.tryKubectl("h1", "get", "node", "h4").exitCode() == 0);
        assertThat(awaitHealthy("h1")).contains("21 passed, 0 failed, 0 skipped, 0 not applicable");
        assertThat(awaitHealthy("h4")).contains("10 passed, 0 failed, 0 skipped, 11 not applicable");
    }

    @Test
    @Order(3)
    void findsBlockedPorts() {
        drop("h2", "ip saddr %s tcp dport 2380 tcp flags syn".formatted(LAB.address("h1")));
        drop("h4", "udp dport 8472");
        awaitFindings(
                "h1",
                "ports on h2: TCP port 2380 of h2 .* is blocked for h1",
                "ports on h4: UDP port 8472 is blocked between h1 and h4 .*");
    }

    @Test
    @Order(4)
    void findsALinkThatDropsLargePackets() {
        drop("h4", "ip length gt 1400");
        awaitFindings("h1", "mtu on h1: eth0 on h1 has MTU 1500, but the path carries only 1400 bytes to h4");
    }

    @Test
    @Order(5)
    void findsLowDiskAndMemory() {
        Await.until(
                "the first snapshot",
                Duration.ofMinutes(5),
                () -> LAB.log("h2", "kvorum").contains("snapshot saved and verified"));
        inject(
                "h2",
                "mount -t tmpfs -o size=32m small %1$s && touch %1$s/recent-h2-$(date +%%s)".formatted(SNAPSHOTS),
                "umount %1$s && { grep -lrx %1$s /etc/rancher/node | xargs -r rm; }".formatted(SNAPSHOTS));
        inject(
                "h3",
                "sed 's/^MemAvailable:.*/MemAvailable: 204800 kB/' /proc/meminfo > /run/meminfo && mount --bind /run/meminfo /proc/meminfo",
                "umount -l /proc/meminfo");
        awaitFindings(
                "h1",
                "disk on h2: .*/snapshots on h2 has 32 MiB free of 32 MiB",
                "memory on h3: h3 has 200 MiB of memory available .*");
    }

    @Test
    @Order(6)
    void findsAMissingSnapshotAndTheSuggestedCommandSavesOne() {
        sh(
                "h2",
                "rm -f %s/* && touch -d '3 days ago' /var/lib/rancher/k3s/server/tls/server-ca.crt"
                        .formatted(SNAPSHOTS));
        JsonNode finding =
                awaitFindings("h1", "snapshot on h2: h2 has no snapshot in .*").getFirst();
        fix(finding);
        awaitFindings("h1");
    }

    @Test
    @Order(7)
    void findsWebhooksThatBlockWritesAndTheSuggestedCommandsRemoveThem() {
        CLUSTER.apply(
                "h1",
                webhook("closed", "{url: 'https://127.0.0.1:9/'}", "configmaps") + "---\n"
                        + webhook("orphan", "{service: {namespace: default, name: gone}}", "podtemplates"));
        awaitFindings(
                        "h1",
                        "webhooks on h1: webhook closed.example.com blocks the creation of a ConfigMap in default: .*",
                        "webhooks on h1: webhook orphan.example.com blocks writes: its Service default/gone has no ready endpoint")
                .forEach(DoctorTest::fix);
        assertThat(CLUSTER.kubectl(
                        "h1",
                        "get",
                        "validatingwebhookconfigurations,configmaps,secrets,pods,deployments",
                        "-A",
                        "-o",
                        "name"))
                .doesNotContain("closed", "orphan", "k3s-doctor");
    }

    @Test
    @Order(8)
    void findsAMemberWithoutANodeAndTheSuggestedCommandRemovesIt() {
        CLUSTER.etcdctl(
                "h1", "member", "add", "ghost", "--learner", "--peer-urls", "https://" + LAB.subnet() + ".99:2380");
        fix(awaitFindings(
                        "h1",
                        "nodes on h1: .*\\.99 does not respond to h1",
                        "members on h1: etcd member .* has no Node")
                .getLast());
        assertThat(CLUSTER.etcdctl("h1", "member", "list")).doesNotContain(".99:2380");
    }

    @Test
    @Order(9)
    void bundleHasNoSecrets() throws IOException {
        CLUSTER.kubectl("h1", "annotate", "node", "h2", "example.com/note=planted-annotation");
        sh(
                "h1",
                "echo 'marker %s %s postgres://k:planted-password@db/k' >> /var/lib/rancher/k3s/agent/containerd/containerd.log"
                        .formatted(TOKEN, S3_KEY));
        assertThat(doctor("h1", "--bundle", "/run/bundle.tar.gz").err()).contains("Wrote the support bundle");
        assertThat(sh("h1", "stat -c %a /run/bundle.tar.gz").strip()).isEqualTo("600");
        assertThat(sh("h1", "tar -tzf /run/bundle.tar.gz"))
                .contains("findings.json", "status.json", "versions.json", "configuration.json", "host/meminfo");
        assertThat(sh("h1", "tar -xzOf /run/bundle.tar.gz"))
                .contains("marker [redacted]", "the server is ready", "--etcd-s3-secret-key", "toleratedFailures")
                .doesNotContain(
                        "planted",
                        "PRIVATE KEY",
                        Files.readString(LAB.path("h1", "/etc/rancher/node/password"))
                                .strip());
    }

    @Test
    @Order(10)
    void stoppedServerIsCheckedFromItsFilesAndTheOtherServers() {
        CLUSTER.stop("h3");
        sh("h3", "echo 'service-node-port-range: 20000-21000' >> " + CONFIG);
        awaitFindings(
                "h3",
                "service on h3: k3s is not running on h3",
                "flags on h3: --service-node-port-range is \"20000-21000\" on h3, but \"30000-32767\" on h1, h2");
        assertThat(doctor("h1").out())
                .contains("h3 (%s) accepts no connection".formatted(LAB.address("h3")))
                .containsPattern("ok +flags .*not checked: h3");
    }

    @Test
    @Order(11)
    void findsSlowFsyncClockSkewDifferentFlagsAndAMissingAddress() {
        write("h3", "/run/faults.c", FAULT_LIBRARY);
        sh("h3", "gcc -shared -fPIC -o /run/faults.so /run/faults.c");
        List<String> command = new ArrayList<>(List.of("env", "LD_PRELOAD=/run/faults.so"));
        command.addAll(Distribution.command("k3s", "server", "--tls-san", "lb.example"));
        LAB.spawn("h3", "kvorum", command);
        CLUSTER.awaitReady("h3");
        awaitFindings(
                "h1",
                "fsync on h3: fsync takes \\d+ ms in .*",
                "clock on h3: the clock of h3 is (19|20|21) s ahead of .*",
                "certificate on h1: the certificate of h1 lacks lb.example",
                "certificate on h2: the certificate of h2 lacks lb.example",
                "flags on h3: --service-node-port-range .*");
    }

    @Test
    @Order(12)
    void checksThatNeedAServerFailWhenAllAreDown() {
        List.of("h2", "h3", "h4").forEach(LAB::powerOff);
        CLUSTER.kill("h1", "KILL");
        Await.until("the end of the server", LIMIT, () -> !CLUSTER.isRunning("h1"));
        sh("h1", "echo 'cluster-cidr: none' >> " + CONFIG);
        Shell.Outcome outcome = doctor("h1");
        assertThat(outcome.exitCode()).as(outcome.toString()).isEqualTo(3);
        assertThat(outcome.out())
                .contains("--cluster-cidr must be", "k3s is not running on h1", LAB.address("h2") + " does not respond")
                .containsPattern("failed +webhooks")
                .containsPattern("failed +members")
                .doesNotContainPattern("(?m)^ok +(nodes|ports|workloads) ");
    }

    private static String awaitHealthy(String host) {
        AtomicReference<Shell.@Nullable Outcome> last = new AtomicReference<>();
        Await.until(
                "a healthy report on " + host,
                LIMIT,
                () -> {
                    Shell.Outcome outcome = doctor(host);
                    last.set(outcome);
                    return outcome.exitCode() == 0;
                },
                () -> String.valueOf(last.get()));
        return Objects.requireNonNull(last.get()).out();
    }

    /** Waits until there are exactly these findings, given as patterns of {@code CHECK on NODE: PROBLEM}. */
    private static List<JsonNode> awaitFindings(String host, String... patterns) {
        List<JsonNode> findings = new ArrayList<>();
        var evidence = new StringBuilder();
        Await.until(
                "the findings " + List.of(patterns),
                LIMIT,
                () -> {
                    Shell.Outcome outcome = doctor(host, "-o", "json");
                    findings.clear();
                    List<String> lines = new ArrayList<>();
                    for (JsonNode check :
                            JsonMapper.shared().readTree(outcome.out()).path("checks")) {
                        for (JsonNode finding : check.path("findings")) {
                            findings.add(finding);
                            lines.add("%s on %s: %s"
                                    .formatted(
                                            check.path("check").asString(),
                                            finding.path("node").asString(),
                                            finding.path("problem").asString()));
                        }
                    }
                    evidence.append(lines).append(outcome.err()).append('\n');
                    return String.join("\n", lines).matches(String.join("\n", patterns))
                            && outcome.exitCode() == (patterns.length == 0 ? 0 : 3);
                },
                evidence::toString);
        return findings;
    }

    private static Shell.Outcome doctor(String host, String... flags) {
        List<String> command = Distribution.command("k3s", "doctor");
        command.addAll(List.of(flags));
        return LAB.exec(host, LIMIT, command);
    }

    private static void fix(JsonNode finding) {
        sh(
                finding.path("node").asString(),
                "cd /run && export JAVA_HOME=%s PATH=%s:$PATH && %s"
                        .formatted(
                                System.getProperty("java.home"),
                                Distribution.DIRECTORY.resolve("bin"),
                                finding.path("command").asString()));
    }

    private void drop(String host, String match) {
        inject(
                host,
                "nft 'add table ip fault; add chain ip fault in { type filter hook input priority -10; }; add rule ip fault in iifname eth0 %s drop'"
                        .formatted(match),
                "nft delete table ip fault");
    }

    private void inject(String host, String fault, String repair) {
        sh(host, fault);
        repairs.add(() -> sh(host, repair));
    }

    private static String webhook(String name, String clientConfig, String resource) {
        return """
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingWebhookConfiguration
                metadata: {name: %1$s}
                webhooks:
                - name: %1$s.example.com
                  clientConfig: %2$s
                  rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [%3$s]}]
                  sideEffects: None
                  admissionReviewVersions: [v1]
                """.formatted(name, clientConfig, resource);
    }

    private static String sh(String host, String script) {
        return LAB.exec(host, LIMIT, "sh", "-c", script).expectSuccess();
    }

    private static void write(String host, String file, String text) {
        try {
            Files.writeString(LAB.path(host, file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
