package io.kvorum.e2e.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node repairs containerd's state, and keeps an image that has neither an archive nor a registry. */
@Tag("damage")
class RuntimeRepairTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String IMAGE = "docker.io/library/only-here:1";
    private static final String PROCESSES = "grep -l '^httpd' /proc/[0-9]*/cmdline 2>/dev/null || true";
    private static final String ROOT = "/var/lib/rancher/k3s/agent/containerd";

    @RegisterExtension
    static final Lab lab = new Lab("rtfix", "10.155.0", 1);

    private static OneServer server;

    @BeforeAll
    static void runPod() throws IOException {
        server = OneServer.start(lab, "--disable=local-storage,metrics-server");
        run(
                "%s --name %s --out /run/image.tar --busybox --text /www/index.html:served && %s images import /run/image.tar"
                        .formatted(Lab.repository().resolve("tests/lab/mkimage"), IMAGE, Distribution.program("ctr")));
        server.apply("""
                apiVersion: apps/v1
                kind: DaemonSet
                metadata: {name: web}
                spec:
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec:
                      containers:
                      - name: web
                        image: %1$s
                        command: [sh, -c, 'trap exit TERM; httpd -f -h /site/www & wait']
                        ports: [{containerPort: 80, hostPort: 8080}]
                        volumeMounts: [{name: site, mountPath: /site}]
                      volumes: [{name: site, image: {reference: "%1$s"}}]
                """.formatted(IMAGE));
        awaitOneServingContainer();
        awaitSavedImages();
    }

    private static void awaitSavedImages() {
        Await.until(
                "the saved image names",
                LIMIT,
                () -> run(Distribution.program("ctr") + " images list -q")
                        .lines()
                        .allMatch(run("cat image-names || true")::contains));
        Await.until(
                "a synced image", LIMIT, () -> run("cat images-on-disk || true").contains("sha256:"));
    }

    @Test
    void damagedDatabasesAreRebuilt() {
        for (String damage : List.of(
                ": >*.bolt/meta.db", "truncate -s 8192 *.overlayfs/metadata.db", "rm -r *.overlayfs/snapshots/*")) {
            awaitSavedImages();
            String before = run(PROCESSES);

            restartAfter(damage);

            awaitOneServingContainer();
            assertThat(run(PROCESSES)).isNotEqualTo(before);
            assertThat(run("ls")).doesNotContain("retained-images");
            assertThat(run("ls /run/netns").lines()).hasSize(1);
        }
    }

    @Test
    void aRemovedPauseImageIsImportedAgainAtTheNextStart() {
        String list = Distribution.program("ctr") + " images list -q";
        run("%s images remove $(%s | grep pause)".formatted(Distribution.program("ctr"), list));

        restartAfter("true");

        Await.until("the pause image", LIMIT, () -> run(list).contains("pause"), server::log);
    }

    @Test
    void noPodRunsTwiceAfterTheDirectoryWasDeletedDuringAStop() {
        String before = run(PROCESSES);
        stopServer();
        run(" rm -rf *");

        start();

        assertThat(run(PROCESSES)).doesNotContain(before);
        run(Distribution.program("ctr") + " images import /run/image.tar");
        awaitOneServingContainer();
        awaitSavedImages();
    }

    @Test
    void blobsStatusFilesAndAddressReservationsAreRepaired() {
        String reservations = "grep -r eth0 /var/lib/cni/networks";
        String reserved = run(reservations);
        String manifest = run("ls *.content/blobs/sha256/$(grep -m1 pause image-names | sed 's/.*://')")
                .strip();
        String content = run("cat " + manifest);
        String before = run(PROCESSES);

        restartAfter(
                "truncate -s 20 %s *.cri/containers/*/status; rm /var/lib/cni/networks/cbr0/10.*".formatted(manifest));

        Await.until("the restart of the container", LIMIT, () -> !run(PROCESSES).equals(before), server::log);
        awaitOneServingContainer();
        assertThat(run(reservations)).isEqualTo(reserved);
        assertThat(run("cat " + manifest)).isEqualTo(content);
    }

    @Test
    void aSnapshotDirectoryWithoutARecordDoesNotBlockNewSnapshots() {
        String prepare = Distribution.program("ctr") + " snapshots prepare ";
        run(prepare + "recorded");
        String before = run(PROCESSES);

        restartAfter("cd *.overlayfs/snapshots; mkdir -p $(($(ls | sort -n | tail -n 1) + 1))/{fs,work}");

        run(prepare + "next");
        assertThat(run(PROCESSES)).isEqualTo(before);
    }

    @Test
    void anImageWhoseImportEndedBeforeUnpackingIsMountedAsAVolume() {
        String packed = "docker.io/library/packed:1";
        run("%s --name %s --out /run/packed.tar --text /text:unpacked && %s images import --no-unpack /run/packed.tar"
                .formatted(Lab.repository().resolve("tests/lab/mkimage"), packed, Distribution.program("ctr")));

        server.apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: reader}
                spec:
                  restartPolicy: Never
                  hostNetwork: true
                  containers:
                  - {name: reader, image: "%s", command: [cat, /data/text], volumeMounts: [{name: data, mountPath: /data}]}
                  volumes: [{name: data, image: {reference: "%s"}}]
                """.formatted(IMAGE, packed));

        Await.until(
                "the volume's text",
                LIMIT,
                () -> server.tryKubectl("logs", "reader").out().contains("unpacked"),
                () -> server.kubectl("describe", "pod", "reader"));
        server.kubectl("delete", "pod", "reader");
    }

    @Test
    void theControlPlaneRunsWhileContainerdIsSlowToStart() {
        stop();
        // containerd waits for this lock.
        lab.spawn(
                "h1",
                "lock",
                List.of(
                        "flock",
                        ROOT + "/io.containerd.metadata.v1.bolt/meta.db",
                        "sh",
                        "-c",
                        "echo locked; sleep 600"));
        Await.until("the lock", LIMIT, () -> lab.log("h1", "lock").contains("locked"));
        server.start();
        try {
            awaitControlPlaneWithoutRuntime("meanwhile");
        } finally {
            lab.kill("h1", "lock", "KILL");
        }
        server.awaitReady();
        awaitOneServingContainer();
    }

    @Test
    void theControlPlaneRunsWhileContainerdExitsAtEachStart() {
        stop();
        String socket = "/run/k3s/containerd/containerd.sock.ttrpc";
        run("rm -f %1$s; mkdir -p %1$s/occupied".formatted(socket));
        server.start();
        try {
            awaitControlPlaneWithoutRuntime("despite");
        } finally {
            run("rm -r " + socket);
        }

        server.awaitReady();
        awaitOneServingContainer();
    }

    private static void awaitControlPlaneWithoutRuntime(String namespace) {
        Await.until(
                "a NotReady node",
                LIMIT,
                () -> server.tryKubectl("get", "nodes", "-o", "yaml").out().contains("container runtime is down"),
                server::log);
        server.kubectl("create", "namespace", namespace);
        Await.until(
                "a controller's write",
                LIMIT,
                () -> server.tryKubectl("get", "-n", namespace, "serviceaccount/default")
                                .exitCode()
                        == 0);
    }

    private static void stop() {
        stopServer();
        run("pkill -x containerd; while pgrep -x containerd; do sleep 0.1; done");
    }

    private static void stopServer() {
        server.kill("TERM");
        Await.until("the server's exit", LIMIT, () -> !server.isRunning());
    }

    private static void restartAfter(String damage) {
        stop();
        run(damage);
        start();
    }

    private static void start() {
        int offset = lab.log("h1", "kvorum").length();
        server.start();
        Await.until(
                "the kubelet",
                LIMIT,
                () -> lab.log("h1", "kvorum").substring(offset).contains("the kubelet is running pods"),
                server::log);
    }

    private static void awaitOneServingContainer() {
        String get = "curl -s -m 2 --noproxy '*' http://%s:8080/ || true".formatted(lab.address("h1"));
        Await.until(
                "one container that serves the host port",
                LIMIT,
                () -> run(get).contains("served") && run(PROCESSES).lines().count() == 1,
                server::log);
    }

    private static String run(String script) {
        return lab.exec("h1", LIMIT, "bash", "-ec", "cd " + ROOT + "; " + script)
                .expectSuccess();
    }
}
