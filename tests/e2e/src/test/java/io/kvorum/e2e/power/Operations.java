package io.kvorum.e2e.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.power.PowerCuts.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The operations that power cuts interrupt. Each method is one round: it cuts the power, starts the server as its service would, and
 * checks the result. An instance repeats one operation, and each round uses the server of the previous one. Not thread-safe.
 */
final class Operations {
    private static final String STORE_AND_KEYS = "^k3s/server/(?!manifests|static)";
    private static final String SNAPSHOTS = Host.DATA + "/server/db/snapshots";
    private static final String SAVED = "/var/lib/containerd/saved";

    private final Lab lab;
    private final PowerCuts cuts;
    private final AcknowledgedWrites writes;
    private final boolean isEtcd;
    private final Host first;
    private final Host second;
    private List<String> agentFlags = List.of("--disable-agent");
    private Set<String> savedWrites = Set.of();
    private int round;

    /** @param lab has two hosts with empty disks */
    Operations(Lab lab, PowerCuts cuts, AcknowledgedWrites writes, boolean isEtcd) {
        this.lab = lab;
        this.cuts = cuts;
        this.writes = writes;
        this.isEtcd = isEtcd;
        this.first = new Host(lab, "h1");
        this.second = new Host(lab, "h2");
        writes.resetTo(Set.of());
    }

    void firstStart() throws IOException, InterruptedException {
        cuts.repeatedly(new Step("start", first, STORE_AND_KEYS, this::start), first);
        startAndVerify();
        erase(first);
    }

    void join() throws IOException, InterruptedException {
        startAndVerify();
        String token = Host.read(first.path(Host.DATA + "/server/token")).strip();
        Supplier<Host.Job> join =
                () -> start(second, Distribution.DIRECTORY, List.of("--server", first.url(), "--token", token));
        cuts.repeatedly(new Step("join", second, STORE_AND_KEYS, join), first);
        join.get().await();
        writes.verify(second);
        Host.Job members = first.kvorum("etcdctl", "member", "list");
        members.await();
        assertThat(members.output().lines().filter(line -> line.contains(":2380")))
                .as("voting members")
                .hasSize(2)
                .allMatch(line -> line.endsWith("false"));
        erase(second);
        erase(first);
    }

    void snapshot() throws IOException, InterruptedException {
        beginRound();
        String name = "round" + round;
        boolean isSaved = cuts.once(
                new Step("save", first, "snapshots/", () -> first.kvorum("etcd-snapshot", "save", "--name", name)),
                first);
        startAndVerify();
        List<String> files = first.run("ls %s || true".formatted(SNAPSHOTS))
                .lines()
                .filter(file -> file.matches(name + "-h1-\\d+"))
                .toList();
        assertThat(files).as("snapshot files").hasSizeBetween(isSaved ? 1 : 0, 1);
        files.forEach(file ->
                first.kvorum("etcd-snapshot", "verify", SNAPSHOTS + "/" + file).await());
    }

    void restore() throws IOException, InterruptedException {
        if (round++ == 0) {
            startAndVerify();
            first.kvorum("etcd-snapshot", "save", "--name", "wanted").await();
            savedWrites = writes.names();
            writes.verify(first);
            saveData();
        }
        loadData();
        List<String> reset = Distribution.command(
                "kvorum", "server", "--disable-agent", "--cluster-reset", "--cluster-reset-restore-path=wanted");
        // The manual says to repeat an interrupted restore. The repetition names the flag file if the restore was
        // complete.
        Supplier<Host.Job> restore = () -> first.spawn("command", Host.SUCCESS + "|reset-flag", reset);
        if (!cuts.repeatedly(new Step("restore", first, STORE_AND_KEYS, restore), first)) {
            restore.get().await();
        }
        start().await();
        assertThat(writes.verify(first)).as("the restored data").hasSameElementsAs(writes.names());
    }

    void defragmentation() throws IOException, InterruptedException {
        beginRound();
        // The concurrent writes change the current database.
        String current = first.run(
                        "basename $(dirname $(find %s/server/db/etcd -name data.mdb | head -n 1))".formatted(Host.DATA))
                .strip();
        String files = "/state/state/(?!%s/)".formatted(current);
        cuts.once(
                new Step("defrag", first, files, () -> first.kvorum("etcdctl", "defrag", "--command-timeout=2m")),
                first);
        startAndVerify();
    }

    void leafRotation() throws IOException, InterruptedException {
        beginRound();
        String before = certificate("client-admin.crt");
        boolean isRotated = cuts.once(
                new Step("rotate", first, "/tls|\\.crt|\\.key", () -> first.kvorum("certificate", "rotate")), first);
        startAndVerify();
        if (isRotated) {
            assertThat(certificate("client-admin.crt")).isNotEqualTo(before);
        }
    }

    void caRotation() throws IOException, InterruptedException {
        beginRound();
        String before = certificate("server-ca.crt");
        Host.Job staged = first.expect("server", "the cluster has new CA certificates");
        first.kvorum("certificate", "rotate-ca").await();
        staged.await();
        powerCycle(first);
        cuts.repeatedly(new Step("start", first, "/tls|token", this::start), first);
        startAndVerify();
        assertThat(certificate("server-ca.crt")).isNotEqualTo(before);
    }

    void upgrade() throws IOException, InterruptedException {
        if (round++ == 0) {
            String previous = System.getenv("KVORUM_PREVIOUS");
            assertThat(previous)
                    .as("KVORUM_PREVIOUS, the directory of the previous release")
                    .isNotEmpty();
            start(first, Path.of(previous), datastoreFlags()).await();
            writes.verify(first);
            savedWrites = writes.names();
            saveData();
        }
        loadData();
        cuts.repeatedly(new Step("start", first, STORE_AND_KEYS, this::start), first);
        startAndVerify();
    }

    /** Alternates between ctr and the images directory. */
    void imageImport() throws IOException, InterruptedException {
        agentFlags = isEtcd ? List.of() : List.of("--prefer-bundled-bin");
        beginRound();
        String name = "round" + round;
        Path archive = lab.disk("h1").resolve(name + ".tar");
        first.run("%s --name docker.io/library/%2$s:1 --out %3$s --no-gzip --busybox --text /name:%2$s"
                .formatted(Lab.repository().resolve("tests/lab/mkimage"), name, archive));
        String files = "containerd/io.containerd.(content|snapshotter)";
        Step step = round % 2 == 1
                ? new Step("ctr", first, files, () -> first.kvorum("ctr", "images", "import", archive.toString()))
                : new Step("directory", first, files, () -> copyToImages(archive));
        boolean isImported = cuts.once(step, first);
        startAndVerify();
        if (!isImported) {
            step.begin().get().await();
        }
        runPod(name);
    }

    private Host.Job copyToImages(Path archive) {
        Host.Job imported = first.expect("server", "imported images.*" + archive.getFileName());
        first.run("cp %s %s/agent/images/".formatted(archive, Host.DATA));
        return imported;
    }

    private void runPod(String name) {
        String pods = "/api/v1/namespaces/default/pods";
        String pod = """
                {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%1$s"}, "spec": {"restartPolicy": "Never", "containers": [
                  {"name": "check", "image": "%1$s:1", "imagePullPolicy": "Never", "command": ["grep", "%1$s", "/name"]}]}}""".formatted(name);
        Supplier<String> current = () -> first.request("GET", pods + "/" + name, "")
                .or(() -> first.request("POST", pods, pod))
                .orElse("");
        Await.until(
                "the end of the pod",
                Host.LIMIT,
                () -> current.get().matches("(?s).*\"phase\":\"(Succeeded|Failed)\".*"),
                current);
        assertThat(current.get()).as("a pod that reads a file of the image").contains("\"Succeeded\"");
    }

    private String certificate(String name) {
        return first.run("cat " + Host.DATA + "/server/tls/" + name);
    }

    private void beginRound() {
        if (round++ == 0) {
            startAndVerify();
        }
    }

    private void startAndVerify() {
        start().await();
        writes.verify(first);
    }

    private Host.Job start() {
        return start(first, Distribution.DIRECTORY, datastoreFlags());
    }

    private List<String> datastoreFlags() {
        return isEtcd ? List.of("--cluster-init") : List.of();
    }

    private Host.Job start(Host host, Path distribution, List<String> flags) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                distribution.resolve("bin/kvorum").toString(),
                "server",
                "--disable-helm-controller",
                "--disable=traefik,servicelb,local-storage,metrics-server,runtimes"));
        command.addAll(agentFlags);
        command.addAll(flags);
        return host.spawn("server", "the server is ready", command);
    }

    private void saveData() {
        first.stopServer();
        first.run("tar -cPSf %1$s %2$s /etc/rancher; sync -f %1$s".formatted(SAVED, Host.DATA));
    }

    private void loadData() {
        erase(first);
        first.run("tar -xPf %1$s; sync -f %1$s".formatted(SAVED));
        writes.resetTo(savedWrites);
    }

    private void erase(Host host) {
        powerCycle(host);
        host.run("rm -rf %s /etc/rancher; sync -f /var/lib/rancher".formatted(Host.DATA));
        writes.resetTo(Set.of());
    }

    private void powerCycle(Host host) {
        lab.powerOff(host.name());
        host.powerOn();
    }
}
