package io.kvorum.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests one server with default settings, on which a pod exhausts a resource beside a neighbour with a volume above its claim. */
@Tag("disks")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NoisyPodsTest {
    private static final int PAGE_BYTES = 4096;
    private static final String WAITING = "kubectl get pods -l app=%s -o jsonpath={..waiting.reason}";

    @RegisterExtension
    private static final Lab lab = new Lab("noisy", "10.94.117", 1);

    private static final ScriptedCluster site = new ScriptedCluster(lab);
    private static String till;

    @BeforeAll
    static void start() {
        prepareHost();
        site.cluster.form(List.of("h1"));
        deploy("till", "[ -e /data/sales ] || dd if=/dev/zero of=/data/sales bs=1M count=100; sleep 9d");
        site.await("h1", "kubectl exec deployment/till -- test -s /data/sales");
        till = tillContainer();
    }

    private static void prepareHost() {
        site.mountDisk("h1", "/var/lib/rancher", 2000);
        Distribution.provideImages(lab, "h1");
        site.on("h1", "cd /sys/fs/cgroup; [ ! -d pids ] || cd pids; echo 1500 >pids.max");
    }

    @AfterEach
    void theNeighbourIsUndisturbedAndWritesWork() {
        site.run(
                "kubectl exec deployment/till -- true; kubectl create configmap probe; kubectl delete configmap probe");
        assertThat(tillContainer()).isEqualTo(till);
    }

    @Test
    @Order(1)
    void aPodThatLeaksProcessesIsRestarted() {
        site.run("kubectl run leak --image=busybox -- sh -c 'for i in $(seq 3000); do (sleep 9d &); done; sleep 9d'");

        site.awaitOutput("k3s status", "default/leak (pids)");
        site.awaitOutput("kubectl get pod leak -o jsonpath={..lastState.terminated.exitCode}", "137");
        site.run("kubectl delete pod leak --grace-period=1");
    }

    @Test
    @Order(2)
    void aVolumeThatUsesUpTheInodesIsStopped() {
        deploy("spool", "i=0; while :; do i=$((i + 1)); : >/data/$i; [ $((i % 500)) != 0 ] || usleep 50000; done");

        site.awaitOutput("k3s status", "claim default/spool was using up the disk's inodes");
        site.awaitOutput(WAITING.formatted("spool"), "VolumeFillsDisk");
        assertThat(site.run("kubectl get events")).doesNotContain("NodeHasDiskPressure");
        site.run("kubectl delete deployment spool; find %s/storage/*_spool -type f -delete"
                .formatted(ScriptedCluster.DATA));
    }

    @Test
    @Order(3)
    void aVolumeThatFillsTheDiskIsStoppedAndOtherPodsStillStart() {
        deploy("recorder", "while :; do dd if=/dev/zero bs=1M count=10 >>/data/video; usleep 100000; done 2>&-");

        site.awaitOutput("k3s status", "claim default/recorder was filling the disk");
        site.awaitOutput(WAITING.formatted("recorder"), "VolumeFillsDisk");
        site.run("kubectl run late --image=busybox --restart=Never -- true");
        site.awaitOutput("kubectl get pod late", "Completed");
        assertThat(site.run("kubectl get events")).doesNotContain("NodeHasDiskPressure", "Evicted");
    }

    @Test
    @Order(4)
    void itStaysStoppedAfterAPowerFailureThatDamagesContainerdsDatabase() throws IOException {
        site.run("sync -f /var/lib/rancher");
        lab.powerOff("h1");
        lab.powerOn("h1");
        prepareHost();
        zeroRootPage(lab.path("h1", ScriptedCluster.DATA + "/agent/containerd/io.containerd.metadata.v1.bolt/meta.db"));
        site.cluster.startAgain("h1");

        site.await("h1", "kubectl exec deployment/till -- test -s /data/sales");
        site.awaitOutput("k3s status", "claim default/recorder was filling the disk");
        assertThat(site.run("k3s crictl ps")).contains("till").doesNotContain("recorder");
        assertThat(site.cluster.log("h1")).contains("a database of containerd is damaged");
        site.await(
                "h1",
                "kubectl get pods -l app=till -o jsonpath={..containerStatuses[0].containerID} | grep -v " + till);
        till = tillContainer();
    }

    @Test
    @Order(5)
    void itStartsWhenTheDiskHasRoom() {
        String video = ScriptedCluster.DATA + "/storage/*_recorder/video";
        site.run("truncate -s 0 " + video);

        site.await("h1", "test -s " + video);
        site.run("kubectl delete deployment recorder");
    }

    @Test
    @Order(7)
    void aDeletedOpenFileCountsForItsPod() {
        site.run("""
            cd /sys/fs/cgroup
            if [ -d memory ]; then echo -1 >memory/memory.limit_in_bytes; else echo max >memory.max; fi
            kubectl run hidden --image=busybox --restart=Never --overrides='{"spec": {"tolerations": [{"operator": "Exists"}], "nodeName": "h1"}}' -- \\
              sh -c 'exec 3>/file; rm /file; while :; do dd if=/dev/zero bs=1M count=20 >&3; sleep 1; done 2>&-'
            """);

        site.awaitOutput("k3s status", "default/hidden (ephemeral-storage)");
        site.awaitOutput("k3s status", "keeps new pods away");
    }

    @Test
    @Order(6)
    void aMemoryVolumeCountsForItsPod() {
        site.cluster.apply("h1", """
                apiVersion: v1
                kind: Pod
                metadata: {name: cache}
                spec:
                  initContainers:
                  - {name: fill, image: busybox, command: [dd, if=/dev/zero, of=/cache/file, bs=1M, count=300], volumeMounts: [{name: cache, mountPath: /cache}]}
                  containers: [{name: main, image: busybox, command: [sleep, 9d]}]
                  volumes: [{name: cache, emptyDir: {medium: Memory}}]
                """);
        site.await("h1", "kubectl exec cache -c main -- true");

        site.run("""
                cd /sys/fs/cgroup
                [ -d memory ] && cd memory && set memory.limit_in_bytes total_rss total_shmem || set memory.max anon shmem
                awk -v a=$2 -v b=$3 '$1 == a || $1 == b { sum += $2 } END { printf "%d", sum + 90 * 2^20 }' memory.stat >$1
                """);

        site.awaitOutput("kubectl get pod cache -o jsonpath={.status.reason}", "Evicted");
        site.awaitOutput("k3s status", "default/cache (memory)");
    }

    @Test
    @Order(0)
    void theJsonGatewaySendsAResponseThatIsLargerThanTheDirectMemory() {
        String end = site.run("""
                cd %s/server/tls/etcd
                call() { curl -sSf --noproxy '*' --cacert server-ca.crt --cert client.crt --key client.key -d @- https://127.0.0.1:2379/v3/kv/$1; }
                for key in $(seq 10 41); do
                  printf '{"key": "%%s", "value": "%%s"}' $(printf large$key | base64) $(head -c 1400000 /dev/zero | base64 -w0) | call put >/dev/null
                done
                range='{"key": "bGFyZ2U=", "range_end": "bGFyZ2Y="}'
                echo "$range" | call range | tail -c 20
                echo "$range" | call deleterange >/dev/null
                """.formatted(ScriptedCluster.DATA));

        assertThat(end).contains("\"count\":\"32\"");
    }

    private static void deploy(String name, String script) {
        site.cluster.apply("h1", """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: %1$s}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec:
                      terminationGracePeriodSeconds: 1
                      containers: [{name: %1$s, image: "busybox:1", command: [sh, -c, '%2$s'], volumeMounts: [{name: data, mountPath: /data}]}]
                      volumes: [{name: data, persistentVolumeClaim: {claimName: %1$s}}]
                """.formatted(name, script));
    }

    private static String tillContainer() {
        return site.await(
                "h1", "kubectl get pods -l app=till -o jsonpath={..containerStatuses[0].containerID} | grep .");
    }

    /** Both meta pages stay valid. The newer one has the higher transaction ID. */
    private static void zeroRootPage(Path database) throws IOException {
        byte[] bytes = Files.readAllBytes(database);
        ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        int meta = file.getLong(64) > file.getLong(PAGE_BYTES + 64) ? 0 : PAGE_BYTES;
        int root = Math.toIntExact(file.getLong(meta + 32) * PAGE_BYTES);
        Arrays.fill(bytes, root, root + PAGE_BYTES, (byte) 0);
        Files.write(database, bytes);
    }
}
