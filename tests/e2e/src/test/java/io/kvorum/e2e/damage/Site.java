package io.kvorum.e2e.damage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.files.UnsyncedRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster of one set-up, with a pristine copy of its disks from a power loss. Between starts, h1 is off. Not thread-safe. */
final class Site {
    private static final String HOST = "h1";
    private static final String SERVICE = "kvorum";
    private static final String PRISTINE = "pristine";
    private static final String LAST_COMMIT = HostFiles.SERVER + "/db/server/last-commit";
    private static final String EXITED = "exit status ";
    private static final Duration SETUP_LIMIT = Duration.ofMinutes(5);
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("damage.seconds", 120));
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(700);
    private static final Pattern READY = Pattern.compile("the (server|node) is ready");
    /** Hides the bundled images that the pod does not need, and reports the exit status. */
    private static final String WRAPPER = """
            trap : TERM
            [ -d /run/images ] || { mkdir /run/images; cp -p "$0/pause.tar" /run/images; mount --bind /run/images "$0"; }
            "$@"
            echo "%s$?"
            """.formatted(EXITED);

    /** The result of a start. */
    sealed interface Outcome {
        record Healthy() implements Outcome {}

        /** @param message the output without log lines */
        record Exited(int status, String message) implements Outcome {}

        record Unhealthy(String problem) implements Outcome {}
    }

    private final Lab lab;
    private final Setup setup;
    private final String firstServer;
    private final Map<String, HostFiles> disks = new TreeMap<>();
    private String token = "";
    private String kubeconfig = "";
    private Map<String, Map<String, String>> acknowledged = Map.of();

    Site(Lab lab, Setup setup) {
        this.lab = lab;
        this.setup = setup;
        this.firstServer = setup == Setup.AGENT ? "h2" : HOST;
        Stream.concat(Stream.of(HOST), setup.peers.stream())
                .forEach(host -> disks.put(host, new HostFiles(lab.disk(host))));
    }

    /** Forms the cluster, uses it, and cuts the power right after the last acknowledged write. */
    void create() throws IOException {
        for (HostFiles disk : disks.values()) {
            // The pod does not need it, and each case would copy its files.
            Files.delete(disk.path("/var/lib/rancher/k3s/agent/images/nginx.tar"));
        }
        spawn(firstServer);
        awaitReady(firstServer);
        token = Files.readString(disks.get(firstServer).path(HostFiles.SERVER + "/token"))
                .strip();
        kubeconfig = Files.readString(disks.get(firstServer).path("/etc/rancher/k3s/k3s.yaml"));
        for (String host : disks.keySet()) {
            if (!host.equals(firstServer)) {
                spawn(host);
                awaitReady(host);
            }
        }
        String bootId = bootId();
        try (Workload workload = connect(firstServer)) {
            retry(SETUP_LIMIT, workload::createPod);
            retry(SETUP_LIMIT, () -> workload.assertPodWorks(bootId));
            if (setup.hasEtcd()) {
                retry(SETUP_LIMIT, () -> run("etcdctl", "defrag"));
            }
            if (setup != Setup.AGENT) {
                retry(SETUP_LIMIT, () -> run("kvorum", "etcd-snapshot", "save"));
            }
            // Images that are not synced yet would be imported again after every boot.
            Path synced = files().path("/var/lib/rancher/k3s/agent/containerd/images-on-disk");
            retry(SETUP_LIMIT, () -> assertThat(synced).content().contains("sha256:"));
            if (setup == Setup.ETCD) {
                retry(
                        SETUP_LIMIT,
                        () -> assertThat(files().path(HostFiles.SERVER + "/notification-state"))
                                .exists());
            }
            if (setup == Setup.SQLITE) {
                checkpoint();
            }
            retry(SETUP_LIMIT, workload::writeObjects);
            retry(SETUP_LIMIT, () -> acknowledged = workload.readObjects());
        }
        assertThat(acknowledged).isNotEmpty();
        disks.keySet().forEach(lab::powerOff);
        disks.values().forEach(disk -> disk.copy(PRISTINE).replaceWith(disk));
        if (Files.exists(files().path(LAST_COMMIT))) {
            Files.createLink(originalLastCommit(), files().path(LAST_COMMIT));
        }
    }

    /** Restarts the server, because a new SQLite database has all its data in the write-ahead log. */
    private void checkpoint() throws IOException {
        lab.kill(HOST, SERVICE, "TERM");
        Await.until("the exit of the server", SETUP_LIMIT, () -> hasExited(HOST), this::log);
        spawn(HOST);
        awaitReady(HOST);
    }

    /** The files of h1. */
    HostFiles files() {
        return disks.get(HOST);
    }

    /** Returns all hosts to the pristine copy, and starts the peers. */
    void reset() throws IOException {
        setup.peers.forEach(lab::powerOff);
        disks.values().forEach(disk -> disk.replaceWith(disk.copy(PRISTINE)));
        for (String peer : setup.peers) {
            lab.powerOn(peer);
            spawn(peer);
        }
        setup.peers.forEach(this::awaitReady);
    }

    /** Boots h1, verifies the cluster, and powers h1 off. */
    Outcome start() throws IOException {

        lab.powerOn(HOST);
        try {
            spawn(HOST);
            retry(
                    LIMIT.multipliedBy(3),
                    () -> assertThat(READY.matcher(log()).find())
                            .withFailMessage("neither ready nor exited")
                            .isTrue());
            return verify();
        } catch (AssertionError | KubernetesClientException e) {
            return hasExited(HOST) ? exit() : new Outcome.Unhealthy(e.getMessage());
        } finally {
            lab.powerOff(HOST);
        }
    }

    /** Gives the file its original inode and a current time, because a server that finds a copy assumes a restored backup. */
    void makeLastCommitOriginal() throws IOException {
        Path file = files().path(LAST_COMMIT);
        if (Files.notExists(file)) {
            return;
        }
        byte[] content = Files.readAllBytes(file);
        Files.delete(file);
        Files.createLink(file, originalLastCommit());
        Files.write(file, content);
        long[] numbers = UnsyncedRecord.read(file, 4).orElse(null);
        if (numbers != null) {
            try (var record = new UnsyncedRecord(file)) {
                record.write(numbers[0], numbers[1], numbers[2], System.currentTimeMillis());
            }
        }
    }

    private Path originalLastCommit() {
        return files().path("/var/lib/last-commit");
    }

    /** The output of h1's last start. */
    String log() {
        return log(HOST);
    }

    private Outcome verify() throws IOException {
        String bootId = bootId();
        try (Workload workload = connect(firstServer);
                Workload peer = connect(setup == Setup.THREE ? "h2" : firstServer)) {
            Map<String, Map<String, String>> found = new TreeMap<>();
            retry(LIMIT, () -> found.putAll(workload.readObjects()));
            if (!found.equals(acknowledged)) {
                return new Outcome.Unhealthy("acknowledged writes are lost or changed: found %d of %d objects"
                        .formatted(found.size(), acknowledged.size()));
            }
            retry(LIMIT, () -> workload.assertWriteReaches(peer));
            retry(LIMIT, () -> workload.assertPodWorks(bootId));
        }
        if (setup == Setup.THREE) {
            retry(
                    LIMIT,
                    () -> assertThat(run("etcdctl", "member", "list").lines())
                            .as("voting members")
                            .hasSize(3)
                            .allMatch(line -> line.endsWith(", false")));
        }
        return new Outcome.Healthy();
    }

    private Outcome exit() {
        List<String> lines = log().lines()
                .filter(line -> !line.matches("\\d{4}-\\d\\d-\\d\\dT.*"))
                .toList();
        String message = lines.subList(0, lines.size() - 1).stream()
                .dropWhile(line -> !line.startsWith("kvorum"))
                .collect(Collectors.joining("\n"));
        return new Outcome.Exited(Integer.parseInt(lines.getLast().substring(EXITED.length())), message);
    }

    /** Repeats a step until it succeeds. Throws its last failure after the limit, or when the process on h1 has exited. */
    private void retry(Duration limit, Runnable step) {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                step.run();
                return;
            } catch (AssertionError | KubernetesClientException e) {
                if (System.nanoTime() > end || hasExited(HOST)) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    private void spawn(String host) throws IOException {
        boolean isAgent = setup == Setup.AGENT && host.equals(HOST);
        List<String> command = new ArrayList<>(List.of(
                "sh", "-c", WRAPPER, Distribution.DIRECTORY.resolve("images").toString()));
        command.addAll(Distribution.command("kvorum", isAgent ? "agent" : "server", "--prefer-bundled-bin"));
        if (!isAgent) {
            command.addAll(List.of(
                    "--secrets-encryption",
                    "--disable=traefik,servicelb,metrics-server,local-storage",
                    "--disable-helm-controller",
                    "--disable-network-policy"));
        }
        if (setup.hasEtcd()) {
            // Truncates the Raft log, as in a cluster that has run for some time.
            command.add("--etcd-arg=snapshot-count=100");
        }
        if (setup == Setup.ETCD) {
            // These features have files of their own. Nothing listens on the port, so notifications stay queued.
            command.addAll(List.of("--flannel-backend=wireguard-native", "--notify-url=http://127.0.0.1:9/"));
        }
        if (!host.equals(firstServer)) {
            command.addAll(List.of("--server=https://" + lab.address(firstServer) + ":6443", "--token=" + token));
        } else if (setup.hasEtcd()) {
            command.add("--cluster-init");
        }
        if (!host.equals(HOST)) {
            command.add("--disable-agent");
        }
        Files.deleteIfExists(logFile(host));
        lab.spawn(host, SERVICE, command);
    }

    private void awaitReady(String host) {
        Await.until(
                "the start of " + host,
                SETUP_LIMIT,
                () -> READY.matcher(log(host)).find() || hasExited(host),
                () -> log(host));
        assertThat(log(host)).containsPattern(READY);
    }

    private boolean hasExited(String host) {
        return log(host).lines().anyMatch(line -> line.startsWith(EXITED));
    }

    private String run(String program, String... arguments) {
        return lab.exec(HOST, LIMIT, Distribution.command(program, arguments)).expectSuccess();
    }

    private Workload connect(String host) {
        return new Workload(kubeconfig, lab.address(host));
    }

    private String bootId() throws IOException {
        return Files.readString(lab.path(HOST, "/run/boot-id")).strip();
    }

    /** Tolerates invalid UTF-8, because a message may quote a damaged file. */
    private String log(String host) {
        try {
            return new String(Files.readAllBytes(logFile(host)), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path logFile(String host) {
        return disks.get(host).root().resolve("log/" + SERVICE + ".log");
    }
}
