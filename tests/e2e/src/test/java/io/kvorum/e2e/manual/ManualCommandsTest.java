package io.kvorum.e2e.manual;

import static io.kvorum.e2e.fixture.SystemdHosts.COMMAND;
import static io.kvorum.e2e.fixture.SystemdHosts.INSTALL;
import static io.kvorum.e2e.fixture.SystemdHosts.atOnce;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.fixture.StepByStep;
import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the README and the manual verbatim, on hosts that boot systemd: two servers (h1, h2) and an agent (h3), which
 * later becomes the target of a migration. Each test depends on the previous ones.
 */
@Tag("pages")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ManualCommandsTest {
    private static final String TIMINGS = "etcd-arg: [heartbeat-interval=300, election-timeout=3000]\n";

    @RegisterExtension
    static final StepByStep STEPS = new StepByStep();

    @RegisterExtension
    private static final SystemdHosts machines = new SystemdHosts("pages", "10.88.0", 3);

    private static DocumentedCommands pages;
    private static ManualCommandRunner commands;
    private static RecoveryProcedures recovery;
    private static String saved = "";
    /** Flags of the second server. */
    private static final List<String> tuning = new ArrayList<>();

    @BeforeAll
    static void boot() throws IOException {
        pages = Manual.commands();
        commands = new ManualCommandRunner(machines, pages);
        recovery = new RecoveryProcedures(commands, TIMINGS);
        for (String host : List.of("h1", "h2", "h3")) {
            machines.root(host, "mkdir -p /media/stick; ln -s %s /media/stick/release".formatted(machines.releases()));
        }
        machines.root("h3", "rm /var/lib/rancher/k3s/agent/images/nginx.tar");
        machines.provideUnpacked("h1", "h2", "h3");
    }

    @Test
    @Order(1)
    void theDistributionRunsWithoutInstallation() throws IOException {
        String inCheckout = "cd " + Lab.repository() + "; ";
        assertThat(machines.root("h1", inCheckout + commands.text("dist/target/kvorum/bin/kvorum check-config")))
                .contains("ok")
                .doesNotContain("missing");
        // All servers need the etcd timeouts that h2 gets as flags.
        Path settings = Files.createDirectories(machines.lab().path("h1", "/etc/rancher/k3s"));
        Files.writeString(settings.resolve("config.yaml"), TIMINGS);
        machines.leaveRunning(
                "h1", commands.text("dist/target/kvorum/bin/kvorum server --cluster-init --write-kubeconfig-mode 644"));
        String nodes = inCheckout + commands.text("dist/target/kvorum/bin/kubectl get nodes");
        machines.awaitReady("h1", nodes, "h1");
        commands.useToken(machines.root("h1", commands.text("cat /var/lib/rancher/k3s/server/token"))
                .strip());

        for (String flags : List.of(
                "--kube-apiserver-arg=max-requests-inflight=100",
                "--kube-apiserver-arg=max-mutating-requests-inflight=50",
                "--etcd-arg=quota-backend-bytes=2147483648",
                "--etcd-arg=heartbeat-interval=300 --etcd-arg=election-timeout=3000",
                "--kube-controller-manager-arg=node-monitor-grace-period=16s",
                "--kube-controller-manager-arg=node-cidr-mask-size=22",
                "--kubelet-arg=\"eviction-hard=memory.available<200Mi,nodefs.available<5%,imagefs.available<5%\"",
                "--kubelet-arg=system-reserved=cpu=250m,memory=512Mi",
                "--node-taint node-role.kubernetes.io/control-plane=true:NoSchedule")) {
            tuning.add(commands.text(flags));
        }
        machines.leaveRunning(
                "h2",
                commands.text("dist/target/kvorum/bin/kvorum server --server https://SERVER:6443 --token K10...") + " "
                        + String.join(" ", tuning));
        machines.leaveRunning(
                "h3", commands.text("dist/target/kvorum/bin/kvorum agent --server https://SERVER:6443 --token K10..."));
        machines.awaitReady("h1", nodes, "h2");
        machines.awaitReady("h1", nodes, "h3");
        assertThat(machines.root(
                        "h1", inCheckout + commands.text("dist/target/kvorum/bin/etcdctl endpoint status -w table")))
                .contains("ENDPOINT", "127.0.0.1:2379");
        assertThat(machines.root(
                        "h1", inCheckout + "dist/target/kvorum/bin/kubectl get node h2 -o 'jsonpath={.spec.taints}'"))
                .contains("node-role.kubernetes.io/control-plane", "NoSchedule");
        assertThat(machines.root(
                        "h1",
                        inCheckout
                                + "dist/target/kvorum/bin/kubectl get node h2 -o 'jsonpath={.status.allocatable.cpu}'"))
                .contains("750m");
        assertThat(machines.root("h2", "curl -sf http://127.0.0.1:2381/metrics"))
                .containsPattern("etcd_server_quota_backend_bytes 2\\.?147483648");
        for (String host : List.of("h1", "h2", "h3")) {
            machines.lab().kill(host, "typed", "TERM");
        }
        for (String host : List.of("h1", "h2", "h3")) {
            Await.until(
                    "the process on " + host + " exits",
                    COMMAND,
                    () -> !machines.lab().isRunning(host, "typed"));
        }
    }

    private static void setJvmOptions(String host, String line) {
        machines.root(host, "echo '%s' >/etc/default/k3s".formatted(commands.text(line)));
    }

    @Test
    @Order(2)
    void serversInstallFromRemovableMediaAndFromAUrl() throws IOException {
        setJvmOptions("h1", "KVORUM_JVM_OPTIONS=\"-XX:TieredStopAtLevel=1\"");
        setJvmOptions("h2", "KVORUM_JVM_OPTIONS=\"-Xmx384m\"");
        // The quorum needs both servers, so each installation waits for the other.
        String offline = "GITHUB_URL=/media/stick/release sh /media/stick/release/install.sh server --cluster-init";
        String join = commands.text(
                        "curl -sfL http://ADDRESS/install.sh | sh -s - server --server https://FIRST:6443 --token K10...")
                + " " + String.join(" ", tuning);
        atOnce(
                () -> commands.runWithStderr("h1", offline),
                () -> machines.tryRoot("h2", INSTALL, join).expectSuccess());
        machines.awaitWhole("h1", 2, "h1", "h2");
        assertThat(machines.commandLine("h1")).contains("-XX:TieredStopAtLevel=1");
        assertThat(machines.commandLine("h2")).contains("-Xmx384m").doesNotContain(commands.token());
        assertThat(machines.root("h2", "stat -c %a /etc/systemd/system/k3s.service.env")
                        .strip())
                .isEqualTo("600");
        assertThat(machines.root("h2", "cat /etc/systemd/system/k3s.service")).doesNotContain(commands.token());

        // The other installation methods find nothing to change.
        assertThat(commands.run("h1", "curl -sfL http://ADDRESS/install.sh | sh -s - server --cluster-init"))
                .contains("nothing changed");
        assertThat(machines.root(
                        "h1",
                        "cd /media/stick/release; GITHUB_URL=file:///media/stick/release "
                                + commands.text("sh install.sh server --cluster-init")))
                .contains("nothing changed");
        assertThat(commands.run("h1", "k3s check-config")).doesNotContain("missing");
        assertThat(commands.run("h1", "k3s server --help")).contains("--cluster-init", "but ignored");
        assertThat(commands.run("h1", "k3s agent --help")).contains("--server", "but ignored");
        assertThat(commands.run("h1", "kubectl get nodes")).contains("h1", "h2", "h3");
    }

    @Test
    @Order(3)
    void anAgentJoinsWithABootstrapTokenAndReadsRegistriesYaml() throws IOException {
        String bootstrapToken = commands.run("h1", "k3s token create --ttl 1h").strip();
        assertThat(bootstrapToken).matches("K10[0-9a-f]{64}::[a-z0-9]{6}\\.[a-z0-9]{16}");
        Path host = machines.lab().path("h3", "/etc/rancher/k3s");
        Files.createDirectories(host);
        Files.writeString(host.resolve("registries.yaml"), commands.file("mirrors:"));
        machines.root("h3", """
            cp /etc/ssl/certs/ca-certificates.crt /etc/rancher/k3s/mirror-ca.pem
            rm -f /var/lib/rancher/k3s/agent/*.crt /var/lib/rancher/k3s/agent/*.key
            """);
        commands.run(
                "h3",
                "curl -sfL http://ADDRESS/install.sh | sh -s - agent  --server https://FIRST:6443 --token K10...",
                "K10...",
                bootstrapToken);
        Await.until(
                "the agent has new certificates",
                INSTALL,
                () -> machines.tryRoot("h3", "ls /var/lib/rancher/k3s/agent/client-kubelet.crt")
                                .exitCode()
                        == 0,
                () -> machines.journal("h3"));
        machines.awaitWhole("h1", 2, "h3");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/agent/etc/containerd/certs.d/docker.io/hosts.toml"))
                .contains("http://127.0.0.1:", "override_path = true", "mirror-ca.pem");
        assertThat(machines.root("h3", "cat /var/lib/rancher/k3s/agent/etc/containerd/config.toml"))
                .contains("till", "SECRET");

        String listed = commands.run("h1", "k3s token list");
        assertThat(listed).contains(bootstrapToken.replaceFirst(".*::([a-z0-9]{6})\\..*", "$1"));
        String other = commands.run("h1", "k3s token create --ttl 24h --description \"new till\"")
                .strip();
        String id = other.replaceFirst(".*::([a-z0-9]{6})\\..*", "$1");
        assertThat(machines.root("h1", "k3s token list")).contains(id, "new till");
        assertThat(commands.run("h1", "k3s token delete ID", "ID", id)).contains(id);
        assertThat(machines.root("h1", "k3s token list")).doesNotContain(id);
    }

    @Test
    @Order(4)
    void anExportedImageRunsOnAnAirGappedNode() {
        commands.run("h1", "k3s ctr images export /media/stick/nginx.tar docker.io/library/nginx:latest");
        // The agent was started without the nginx image.
        machines.copy("h1", "h3", "/media/stick/nginx.tar");
        machines.root("h3", "mkdir -p /var/lib/rancher/k3s/agent/images");
        commands.run("h3", "cp /media/stick/nginx.tar /var/lib/rancher/k3s/agent/images/");
        machines.root("h3", "systemctl restart k3s-agent");
        machines.kubectl("h1", "run web --image=nginx --overrides='{\"spec\":{\"nodeName\":\"h3\"}}'");
        machines.kubectl("h1", "wait --for=condition=Ready pod/web --timeout=100s");
        assertThat(machines.kubectl("h1", "get pods -A")).contains("web");
        assertThat(commands.run("h1", "kubectl describe pod NAME", "NAME", "web"))
                .contains("Events:");
        String ip = machines.kubectl("h1", "get pod web -o jsonpath={.status.podIP}");
        machines.root("h1", "curl -sf http://" + ip);
        assertThat(machines.root("h1", commands.text("kubectl logs") + " web")).contains("GET /");
        assertThat(machines.root("h3", commands.text("crictl logs") + " $(crictl ps --name web -q) 2>&1"))
                .contains("GET /");
        assertThat(commands.run("h1", "crictl ps")).contains("etcd");
        assertThat(machines.root(
                        "h1", commands.text("crictl exec") + " $(crictl ps --name etcd -q) etcdctl member list"))
                .contains("h1-", "h2-");
    }

    @Test
    @Order(5)
    void remoteKubectlWorksAndANodePortIsOpenOnEveryNode() {
        machines.copy("h1", "h3", "/etc/rancher/k3s/k3s.yaml");
        machines.root(
                "h3",
                "cd /etc/rancher/k3s; "
                        + commands.text("sed -i 's/127.0.0.1/SERVER/' k3s.yaml", "SERVER", machines.address("h1")));
        assertThat(machines.root(
                        "h3", "cd /etc/rancher/k3s; " + commands.text("kubectl --kubeconfig k3s.yaml get nodes")))
                .contains("h1", "h2", "h3");
        machines.root("h3", "rm /etc/rancher/k3s/k3s.yaml");
        commands.run("h1", "kubectl create deployment web --image=nginx --replicas=2");
        commands.run("h1", "kubectl expose deployment web --port=80 --type=NodePort");
        machines.kubectl("h1", "rollout status deployment web --timeout=100s");
        String port = commands.run("h1", "kubectl get service web").replaceFirst("(?s).* 80:(\\d+)/TCP.*", "$1");
        for (String node : List.of("h1", "h2", "h3")) {
            machines.root(
                    "h2",
                    "curl -sf --retry 5 --retry-connrefused http://%s:%s".formatted(machines.address(node), port));
        }
        commands.run("h1", "kubectl autoscale deployment web --cpu=70% --min=2 --max=6");
        assertThat(commands.run("h1", "kubectl describe hpa web")).contains("Deployment/web");
        commands.run("h1", "kubectl create ingress web --rule=\"shop.example/*=web:80\"");
        machines.kubectl("h1", "delete service,deployment,hpa,ingress web");
        machines.root("h1", "kubectl create deployment web --image=nginx --dry-run=client -o yaml >/root/web.yaml");
        assertThat(commands.run("h1", "kubectl create --dry-run=server -f FILE", "FILE", "/root/web.yaml"))
                .contains("server dry run");
        commands.run("h1", "kubectl get resourceslices");
        commands.run("h1", "kubectl get resourceclaims");
    }

    @Test
    @Order(6)
    void anUnreachableWebhookCanBeRemoved() throws IOException {
        Files.writeString(machines.lab().path("h1", "/root").resolve("webhook.yaml"), """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: strict}
            webhooks:
              - name: strict.example.com
                sideEffects: None
                admissionReviewVersions: [v1]
                clientConfig: {service: {namespace: default, name: strict}}
                rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]
            """);
        machines.kubectl("h1", "create -f /root/webhook.yaml");
        assertThat(machines.tryRoot("h1", "kubectl create configmap none 2>&1").out())
                .contains("failed calling webhook \"strict.example.com\"")
                .contains("kubectl delete validatingwebhookconfiguration strict");
        assertThat(commands.run("h1", "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations"))
                .contains("strict");
        commands.run("h1", "kubectl delete validatingwebhookconfiguration NAME", "NAME", "strict");
        machines.kubectl("h1", "create configmap none");
    }

    @Test
    @Order(7)
    void healthAndMetricsEndpointsRespond() throws IOException {
        assertThat(machines.tryRoot("h1", "curl -sf https://%s:2379/health".formatted(machines.address("h1")))
                        .exitCode())
                .isNotZero();
        commands.run("h1", "k3s certificate trust");
        assertThat(commands.run("h1", "curl -sf https://SERVER:2379/health")).contains("true");
        for (String health : List.of(
                "kubectl get --raw /livez", "kubectl get --raw /readyz", "kubectl get --raw '/readyz?mode=read'")) {
            assertThat(commands.run("h1", health)).as(health).isEqualTo("ok");
        }
        Files.writeString(machines.lab().path("h3", "/root").resolve("haproxy.cfg"), commands.file("defaults\n"));
        machines.root("h3", "haproxy -c -f /root/haproxy.cfg");
        assertThat(commands.run("h1", "kubectl get --raw '/readyz?verbose'")).contains("[+]", "readyz check passed");
        assertThat(machines.root("h1", "curl -sfk " + commands.text("https://SERVER:6443/ping")))
                .isEqualTo("pong");
        assertThat(machines.root("h1", "curl -sf " + commands.text("https://SERVER:2379/health")))
                .contains("true");
        assertThat(machines.root("h1", "curl -sf " + commands.text("https://SERVER:2379/metrics")))
                .contains("etcd_server_has_leader 1");
        assertThat(machines.root("h1", "curl -sf " + commands.text("http://127.0.0.1:2381") + "/health"))
                .contains("true");
        assertThat(machines.root("h1", "curl -sf " + commands.text("http://127.0.0.1:2381/metrics")))
                .contains(
                        "etcd_server_has_leader 1",
                        "etcd_server_leader_changes_seen_total",
                        "etcd_mvcc_db_total_size_in_bytes");
        assertThat(commands.run("h1", "kubectl get --raw /metrics")).contains("apiserver_request_total");
        assertThat(machines.root(
                        "h1",
                        "cd /var/lib/rancher/k3s/server/tls; curl -sf --cert client-admin.crt --key client-admin.key "
                                + commands.text("https://SERVER:6443/metrics")))
                .contains("k3s_certificate_expiration_seconds");
        assertThat(commands.run("h1", "etcdctl endpoint health --cluster")
                        .lines()
                        .filter(line -> line.contains("is healthy")))
                .hasSize(2);
        assertThat(commands.run("h1", "etcdctl endpoint status --cluster -w table"))
                .contains("IS LEADER");
        assertThat(commands.run("h1", "kubectl get endpoints -n kube-system etcd"))
                .contains(machines.address("h1") + ":2379");
        commands.run("h1", "k3s certificate trust --remove");
        assertThat(machines.tryRoot("h1", "curl -sf https://%s:2379/health".formatted(machines.address("h1")))
                        .exitCode())
                .isNotZero();
        assertThat(commands.run("h1", "k3s certificate check --output table"))
                .contains("FILENAME", "SUBJECT", "EXPIRES")
                .containsIgnoringCase("ok");
        assertThat(commands.run("h1", "k3s certificate check")).contains("client-admin.crt");
        commands.run("h1", "k3s certificate rotate");
        assertThat(commands.run("h1", "journalctl -u k3s")).contains("the server is ready");
        assertThat(commands.run("h1", "journalctl -t k3s -n 50")).contains(" k3s[");
        assertThat(commands.run("h1", "etcdctl alarm list")).isBlank();
        assertThat(commands.run("h1", "etcdctl defrag")).contains("Finished defragmenting");
        assertThat(commands.run("h1", "etcdctl alarm disarm")).isBlank();
    }

    @Test
    @Order(8)
    void snapshotsAreSavedComparedAndRestored() throws IOException {
        saved = new BackupProcedures(commands).saveCompareAndRestore();
    }

    @Test
    @Order(9)
    void aClusterIsResetAndTheOtherServerRejoins() throws IOException {
        recovery.resetToOneServer();
    }

    @Test
    @Order(10)
    void aSnapshotIsRestoredOnANewHost() throws IOException {
        recovery.migrateToNewHost(saved);
    }

    @Test
    @Order(11)
    void casEncryptionKeysAndTheTokenAreRotated() {
        recovery.rotateCasKeysAndToken();
    }

    @Test
    @Order(12)
    void aServerIsRemovedAndABundleIsRestoredUnderOpenRc() throws IOException {
        recovery.restoreBundles();
    }

    @Test
    @Order(13)
    void checkConfigAcceptsTheConfigurationExamples(@TempDir Path directory) throws IOException {
        Path scheduler =
                Files.writeString(directory.resolve("scheduler.yaml"), commands.file("apiVersion: kubescheduler"));
        for (String prefix : List.of(
                "acknowledge-unsupported:",
                "backup-target:",
                "container-runtime-endpoint: unix:///run/containerd",
                "container-runtime-endpoint: unix:///run/cri-dockerd",
                "site-name:")) {
            Path file = Files.writeString(directory.resolve("config.yaml"), commands.file(prefix));
            List<String> command = Distribution.command(
                    "kvorum",
                    "check-config",
                    "--config=" + file,
                    "--data-dir=" + directory,
                    "--kube-scheduler-arg=config=" + scheduler);

            assertThat(new Shell().run(COMMAND, command).expectSuccess().lines())
                    .singleElement()
                    .asString()
                    .startsWith("ok ");
        }
    }

    @Test
    @Order(14)
    void everyDocumentedCommandWasRunOrIsTestedElsewhere() {
        CommandsTestedElsewhere.commands().keySet().forEach(commands::text);
        // ApiBreadthTest installs this chart.
        commands.file("apiVersion: helm.cattle.io/v1\nkind: HelmChart\n");
        // TraefikIsolationTest applies this policy.
        commands.file(
                "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingAdmissionPolicy\nmetadata: {name: helm-namespaces}");
        // ReleaseTest renders these values, and TraefikValuesTest runs similar ones.
        List.of("apiVersion: helm.cattle.io/v1\nkind: HelmChartConfig\n", "persistence:", "ingressRoute:")
                .forEach(commands::file);
        // DualStackTest and ServerRolesTest use these settings.
        List.of("cluster-cidr: 10.42.0.0/16,fd42", "disable-apiserver:").forEach(commands::file);
        assertThat(pages.unused()).isEmpty();
        String usage = new Shell()
                .run(COMMAND, List.of(Lab.repository().resolve("dev").toString()))
                .expectSuccess();
        for (String command : pages.startingWith("./dev ")) {
            assertThat(usage).containsPattern("  " + command.split(" ")[1] + "\\b");
        }
    }
}
