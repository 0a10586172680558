package io.kvorum.e2e.unattended;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.SystemdHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replays sequences of the simulated life of a site, on hosts that boot systemd. The steps build on each other. */
@Tag("unattended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SiteSequencesTest {
    /** Selects the steps that follow the formation. */
    private static final Pattern ONLY = Pattern.compile(System.getProperty("sequences.only", ""));

    private static final String SPARE = "takes the place of a server that fails";
    private static final String CONTAINERS =
            "grep -las 'containerd-shi[m]\\|Standby[M]ain' /proc/[0-9]*/cmdline | wc -l | sed 's/.*/[&]/'";

    @RegisterExtension
    private static final SystemdHosts hosts = new SystemdHosts("life", "10.88.9", 6);

    private static UnattendedSite site;
    private static ReleaseServer releases;
    private static byte[] disk = {};

    @BeforeAll
    static void prepareHosts() throws IOException {
        site = new UnattendedSite(hosts);
        releases = new ReleaseServer(site.lab, hosts.releases());
        IntStream.rangeClosed(1, 6).forEach(number -> prepare("h" + number, ""));
    }

    @AfterAll
    static void closeServer() {
        Optional.ofNullable(releases).ifPresent(ReleaseServer::close);
    }

    @BeforeEach
    void select(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName();
        assumeTrue(name.startsWith("threeHosts") || ONLY.matcher(name).find(), "not selected");
    }

    private static void prepare(String host, String configuration) {
        site.install(host, releases);
        hosts.root(host, """
                sed -i /upgrade-health-period/d /etc/rancher/k3s/config.yaml
                printf 'disable: [traefik]\\nsite-name: shop-17\\nbackup-target: [/mnt/usb]\\n%s\\n' >>/etc/rancher/k3s/config.yaml
                mkdir -p /mnt/usb
                """.formatted(configuration));
        site.lab.powerOff(host);
    }

    private static void wipe(String host, String configuration) {
        site.lab.replace(host);
        prepare(host, configuration);
    }

    private static void use(String... servers) {
        site.servers.clear();
        site.servers.addAll(List.of(servers));
    }

    /** Takes the disk's content as an archive, because a lab host has no device to unplug. */
    private static void unplugDisk(String host) throws IOException {
        hosts.root(host, "tar -C /mnt/usb -cf /root/usb.tar .");
        disk = Files.readAllBytes(site.lab.path(host, "/root/usb.tar"));
    }

    private static void plugDisk(String host) throws IOException {
        Files.write(site.lab.path(host, "/root/usb.tar"), disk);
        hosts.root(host, """
                mkdir -p /mnt/disk && mount -t tmpfs usb /mnt/disk
                [ ! -s /root/usb.tar ] || tar -C /mnt/disk -xf /root/usb.tar
                mount --bind /mnt/disk /mnt/usb
                """);
    }

    private static void awaitVoters() {
        String nodes = site.servers.stream().map(site::nodeOf).collect(Collectors.joining("|"));
        site.await(
                site.servers.getFirst(),
                "etcdctl member list | grep -E 'started, (%s)-.*false$' | wc -l; etcdctl member list | wc -l"
                        .formatted(nodes),
                "3\n3\n");
    }

    private static void awaitReceipt() {
        site.await(site.servers.getFirst(), "curl -s -m 2 http://%s:8080/receipt".formatted(site.virtualIp), "sold");
    }

    @Test
    @Order(1)
    void threeHostsFormASiteWhoseShopHasAVolume() throws IOException {
        site.servers.forEach(site.lab::powerOn);
        plugDisk("h1");
        site.awaitHealthy();
        site.run("""
                kubectl cordon %s %s
                kubectl apply -f - <<END
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: pay}
                spec:
                  selector: {matchLabels: {app: pay}}
                  template:
                    metadata: {labels: {app: pay}}
                    spec:
                      terminationGracePeriodSeconds: 1
                      containers: [{name: web, image: "busybox:1", command: [httpd, -f, -h, /v], volumeMounts: [{name: v, mountPath: /v}]}]
                  volumeClaimTemplates: [{metadata: {name: v}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]
                ---
                {apiVersion: v1, kind: Service, metadata: {name: pay}, spec: {type: LoadBalancer, selector: {app: pay}, ports: [{port: 8080, targetPort: 80}]}}
                END
                kubectl rollout status statefulset pay
                kubectl uncordon %1$s %2$s
                kubectl exec pay-0 -- sh -c 'echo sold >/v/receipt; sync'
                """.formatted(site.nodeOf("h1"), site.nodeOf("h2")));
        awaitReceipt();
    }

    @Test
    @Order(2)
    void aTestedSpareDoesNotVoteAndLaterReplacesADisconnectedServer() {
        site.lab.powerOn("h4");
        site.await("h4", "systemctl status k3s", SPARE);
        awaitVoters();
        site.lab.powerOff("h4");

        site.lab.cut("h3");
        site.lab.powerOn("h4");
        use("h1", "h2", "h4");
        awaitVoters();
    }

    @Test
    @Order(3)
    void aReplacedServerWhoseServiceHadCrashedStopsItsPodsAndBecomesASpare() {
        assertThat(hosts.root("h3", CONTAINERS)).doesNotContain("[0]");
        hosts.root("h3", "kill -9 $(systemctl show -p MainPID --value k3s)");
        site.lab.heal("h3");
        site.await("h3", "systemctl status k3s", SPARE);

        assertThat(hosts.root("h3", CONTAINERS + "; ip -o link; cat /var/lib/rancher/k3s/storage/*/receipt"))
                .contains("[0]", "sold")
                .doesNotContain("cni0");
    }

    @Test
    @Order(4)
    void theRemovedServerTakesTheNextFailedOnesPlaceWithItsVolume() {
        site.lab.powerOff("h2");
        use("h1", "h3", "h4");
        awaitVoters();
        awaitReceipt();
        site.awaitHealthy();
    }

    @Test
    @Order(5)
    void aResetIsRefusedBesideAQuorumAndThenSupersedesServersThatKeptWriting() {
        assertThat(site.attempt("h1", "systemctl stop k3s; k3s server --cluster-reset")
                        .expectFailure())
                .contains("still has a quorum");
        site.lab.cut("h1");
        hosts.root("h1", "k3s server --cluster-reset; systemctl start k3s");
        site.await("h1", "kubectl create configmap after-reset", "created");
        site.await("h4", "kubectl create configmap old-side", "created");
        site.lab.heal("h1");
        awaitVoters();

        for (String host : List.of("h3", "h4")) {
            site.await(host, "kubectl get configmaps", "after-reset");
            assertThat(hosts.root(host, "kubectl get configmaps; ls /var/lib/rancher/k3s/server/db"))
                    .contains("etcd-old-")
                    .doesNotContain("old-side");
        }
        awaitReceipt();
        site.awaitHealthy();
    }

    @Test
    @Order(6)
    void rolloutsWithoutAHealthPeriodWaitForEachNodeAndIgnoreABrokenDeployment() {
        site.run("kubectl create deployment typo --image no.such/image; k3s site set upgrade-health-period=0");
        site.await("h1", "k3s status", "WorkloadUnavailable");

        assertThat(site.failuresDuring("/receipt", () -> site.run("k3s site set backup-retention=9")))
                .isEmpty();

        for (String host : site.servers) {
            assertThat(hosts.root(host, "k3s site get backup-retention")).contains("9");
        }
        site.run("kubectl delete deployment typo");
    }

    @Test
    @Order(7)
    void blankHostsRestoreTheSiteFromTheMovedDisk() throws IOException {
        site.run("k3s backup save --backup-target /mnt/usb");
        site.await("h1", "k3s site list /mnt/usb", "shop-17");
        wipe("h2", "");
        unplugDisk("h1");
        site.servers.forEach(site.lab::powerOff);
        use("h5", "h6", "h2");

        long start = System.nanoTime();
        site.lab.powerOn("h5");
        plugDisk("h5");
        List.of("h6", "h2").forEach(site.lab::powerOn);
        awaitReceipt();
        System.out.printf(
                "   from the power-on to the shop's data: %d s%n",
                Duration.ofNanos(System.nanoTime() - start).toSeconds());

        site.awaitHealthy();
    }

    @Test
    @Order(8)
    void theOldServersReturnAsSpares() {
        List<String> old = List.of("h3", "h4");
        old.forEach(site.lab::powerOn);

        for (String host : old) {
            site.await(host, "systemctl status k3s", SPARE);
            assertThat(hosts.root(host, CONTAINERS)).contains("[0]");
        }
        awaitVoters();
        awaitReceipt();
    }

    @Test
    @Order(9)
    void threeOtherHostsTakeOverAsTheServersAreRemovedInTurn() {
        wipe("h1", "");
        site.lab.powerOn("h1");
        site.await("h1", "systemctl status k3s", SPARE);
        site.run("kubectl create configmap before-refresh");

        for (String host : List.of("h2", "h6", "h5")) {
            String node = site.nodeOf(host);
            String observer = host.equals("h5") ? "h1" : "h5";
            site.lab.powerOff(host);
            site.await(observer, "kubectl get nodes --no-headers | grep -v %s | grep -c ' Ready'".formatted(node), "3");
        }

        use("h1", "h3", "h4");
        awaitVoters();
        site.run("kubectl get configmap before-refresh");
    }

    @Test
    @Order(10)
    void twoServersAndAWitnessFormASiteThatRemovesNoServerAndReportsALateDisk() throws IOException {
        site.servers.forEach(site.lab::powerOff);
        use("h5", "h6", "h2");
        site.servers.forEach(host -> wipe(host, host.equals("h2") ? "witness: true" : ""));
        site.servers.forEach(site.lab::powerOn);
        site.awaitHealthy();

        String members = site.run("etcdctl member list");
        site.lab.powerOff("h6");
        plugDisk("h5");
        site.await("h5", "k3s status", "SiteNotRestored");
        site.await("h5", "k3s site list /mnt/usb | grep -c ^shop-17", "2");
        site.await("h5", "k3s status", "ServerUnreachable");
        site.lab.powerOn("h6");
        site.await("h6", "kubectl create configmap returned", "created");
        assertThat(site.run("etcdctl member list")).isEqualTo(members);

        site.run("k3s site set ignore-backups-of=$(k3s status | grep -o 'SiteNotRestored/[0-9a-f]*' | cut -d/ -f2)");
        site.awaitHealthy();
    }
}
