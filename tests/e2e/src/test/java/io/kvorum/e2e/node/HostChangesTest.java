package io.kvorum.e2e.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.e2e.site.ServerClocks;
import io.kvorum.e2e.site.UdpDevice;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Changes the hosts of a server (h1) and of an agent (h2) that has joined with a bootstrap token. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostChangesTest {
    @RegisterExtension
    static final Lab LAB = new Lab("host", "10.176.2", 2);

    private static final ServerCluster CLUSTER = new ServerCluster(LAB);
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String SERVICE = "kvorum";

    private static List<String> agent;

    @BeforeAll
    static void start() {
        String clockLibrary = ServerClocks.library(LAB);
        CLUSTER.addVariable("LD_PRELOAD", clockLibrary);
        CLUSTER.form(List.of("h1"));
        String token = CLUSTER.kvorum("h1", "token", "create").strip();
        agent = Distribution.command("k3s", "agent", "--server", LAB.url("h1"), "--token", token);
        agent.add(1, "LD_PRELOAD=" + clockLibrary);
        Distribution.provideImages(LAB, "h2");
        sh("echo 0 >/proc/sys/kernel/panic");
        LAB.spawn("h2", SERVICE, agent);
        awaitAgentAt(LAB.address("h2"));
    }

    @Test
    void nodeSetsTheKernelParametersAndRunsTheBundledRuntime() {
        assertThat(sh("cat /proc/sys/kernel/panic").strip()).isEqualTo("10");
        assertThat(sh("readlink /run/k3s/bin/containerd /run/k3s/bin/runc").lines())
                .allMatch(path -> path.contains("/programs/bin/"));
    }

    @Test
    void agentWaitsForItsLeaseAndFollowsANewOne() {
        String first = LAB.address("h2");
        String second = LAB.subnet() + ".42";
        stopAgent();
        sh("""
                ip -4 address flush dev eth0
                ip address add 169.254.7.7/16 dev eth0
                ip link add eth1 up type veth peer name camera
                ip address add 192.168.77.1/24 dev eth1
                """);
        LAB.spawn("h2", SERVICE, agent);
        Await.until(
                "the wait",
                LIMIT,
                () -> log().contains("an IPv4 address on eth0, which had " + first),
                HostChangesTest::log);
        assertThat(CLUSTER.command("h2", "k3s", "doctor").out())
                .contains("no network interface has the node IP " + first);

        sh("ip -4 address flush dev eth0; ip address add %s/24 dev eth0".formatted(second));
        awaitAgentAt(second);
        LAB.renumber("h2", second, first);
        awaitAgentAt(first);
    }

    @Test
    void serverOpensItsApiBeforeItsLeaseAndStartsItsKubeletAfterIt() {
        String address = LAB.address("h1");
        int starts = occurrences(CLUSTER.log("h1"), "the server is ready");
        CLUSTER.stop("h1");
        onServer("ip -4 address flush dev eth0");

        CLUSTER.startAgain("h1");

        Await.until(
                "the status of the waiting server",
                LIMIT,
                () -> CLUSTER.command("h1", "k3s", "status")
                        .out()
                        .contains("no network interface has the node's address " + address),
                () -> CLUSTER.log("h1"));
        assertThat(onServer("cat /proc/sys/net/ipv4/ip_nonlocal_bind").strip()).isEqualTo("0");
        assertThat(occurrences(CLUSTER.log("h1"), "the server is ready")).isEqualTo(starts);

        onServer("ip address add %s/24 dev eth0; ip route add default via %s.254".formatted(address, LAB.subnet()));

        awaitAgentAt(LAB.address("h2"));
        assertThat(CLUSTER.log("h1")).doesNotContain("restarting the node");
    }

    @Test
    void tunnelAndNewPodsFollowTheMtu() {
        for (int mtu : List.of(1400, 1500)) {
            sh("ip link set eth0 mtu " + mtu);

            Await.until(
                    "the overlay's MTU for " + mtu,
                    LIMIT,
                    () -> sh("ip link show flannel.1").contains("mtu " + (mtu - 50))
                            && sh("cat /var/lib/rancher/k3s/agent/etc/cni/net.d/*")
                                    .contains("\"mtu\": " + (mtu - 50)));
        }
    }

    @Test
    void datagramsToASecondAddressReachALaterServiceAndItsNewPods() {
        String second = LAB.subnet() + ".77";
        sh("ip address add %s/24 dev eth0".formatted(second));
        try (var device = new UdpDevice(LAB, "h2", () -> second)) {
            Await.until(
                    "an untranslated flow",
                    LIMIT,
                    () -> sh("/run/k3s/bin/conntrack -L -p udp").contains("dport=30515"));
            CLUSTER.apply("h1", device.manifest());
            device.awaitDatagrams();

            CLUSTER.kubectl("h1", "delete", "pods", "--selector=app in (udp-514, udp-30515)", "--grace-period=1");

            device.awaitDatagrams();
        } finally {
            sh("ip address delete %s/24 dev eth0".formatted(second));
        }
    }

    @Test
    void deletedContainerLogIsReopened() {
        CLUSTER.kubectl(
                "h1",
                "run",
                "chatty",
                "--image=busybox:1",
                "--overrides={\"spec\":{\"nodeName\":\"h2\"}}",
                "--",
                "sh",
                "-c",
                "while sleep 1; do echo line; done");
        BooleanSupplier hasLog =
                () -> CLUSTER.tryKubectl("h1", "logs", "chatty").out().contains("line");
        Await.until("the log", LIMIT, hasLog);

        sh("rm -r /var/log/pods/default_chatty_*");

        Await.until("a new log", LIMIT, hasLog);
    }

    /** The agent has only its certificates, like a node that release 1.1.0 has started. */
    @Test
    void renamedHostsKeepTheirNodesAndVolumes() {
        CLUSTER.apply("h1", """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: ledger}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: till}
                spec:
                  nodeSelector: {kubernetes.io/hostname: h2}
                  containers:
                  - {name: till, image: "busybox:1", command: [sleep, "3600"], volumeMounts: [{name: data, mountPath: /data}]}
                  volumes: [{name: data, persistentVolumeClaim: {claimName: ledger}}]
                """);
        Await.until("the write", LIMIT, () -> inTill("echo sales >/data/ledger").exitCode() == 0);
        stopAgent();
        CLUSTER.stop("h1");
        onServer("hostname office");
        sh("hostname shop; rm /var/lib/rancher/k3s/agent/etc/node-name");

        CLUSTER.startAgain("h1");
        LAB.spawn("h2", SERVICE, agent);

        String fields = "jsonpath={range .items[*]}{.metadata.name}={.metadata.annotations.k3s\\.io/hostname} {end}";
        Supplier<String> nodes = () ->
                CLUSTER.tryKubectl("h1", "get", "nodes", "-o", fields).out().strip();
        Await.until(
                "both hosts",
                LIMIT,
                () -> nodes.get().contains("=office") && nodes.get().contains("=shop"),
                nodes);
        assertThat(nodes.get()).isEqualTo("h1=office h2=shop");
        Await.until("the data", LIMIT, () -> inTill("cat /data/ledger").out().equals("sales\n"), HostChangesTest::log);
        assertThat(sh("cat /var/lib/rancher/k3s/agent/etc/node-name")).endsWith("\nh2");
    }

    private static Shell.Outcome inTill(String script) {
        return CLUSTER.tryKubectl("h1", "exec", "till", "--", "sh", "-c", script);
    }

    /** The first year passes while the agent is stopped, and the second when its clock is set after the start. */
    @Tag("ha")
    @Test
    @Order(Integer.MAX_VALUE)
    void agentReturnsAfterItsCertificateAndItsTokenHaveExpiredUnlessItIsRevoked() {
        var clocks = new ServerClocks(LAB);
        stopAgent();
        advanceServer(clocks, 400);
        clocks.setOffset("h2", Duration.ofDays(400));
        LAB.spawn("h2", SERVICE, agent);
        awaitReplacements(1);

        advanceServer(clocks, 800);
        clocks.setOffset("h2", Duration.ofDays(800));
        awaitReplacements(2);

        stopAgent();
        assertThat(atServerTime("node", "revoke", "h2").exitCode()).isZero();
        advanceServer(clocks, 1200);
        clocks.setOffset("h2", Duration.ofDays(1200));
        assertThat(LAB.exec("h2", LIMIT, agent).expectFailure()).contains("client-kubelet.crt expired on", "revoked");
    }

    private static void advanceServer(ServerClocks clocks, int days) {
        CLUSTER.stop("h1");
        clocks.setOffset("h1", Duration.ofDays(days));
        CLUSTER.startAgain("h1");
    }

    /** kubectl has this host's clock, and so rejects the server's certificate. */
    private static void awaitReplacements(int count) {
        Await.until(
                "the replacement of the certificate",
                LIMIT,
                () -> occurrences(log(), "replaced an expired certificate") >= count,
                HostChangesTest::log);
        Await.until(
                "a healthy cluster",
                LIMIT,
                () -> atServerTime("status").exitCode() == 0,
                () -> atServerTime("status").out() + log());
    }

    private static Shell.Outcome atServerTime(String... arguments) {
        List<String> command = Distribution.command("k3s", arguments);
        command.add(1, agent.get(1));
        return LAB.exec("h1", LIMIT, command);
    }

    private static void awaitAgentAt(String address) {
        String fields =
                "jsonpath={.status.addresses[0].address} {.metadata.annotations.flannel\\.alpha\\.coreos\\.com/public-ip}";
        Await.until(
                "the agent at " + address,
                LIMIT,
                () -> CLUSTER.tryKubectl("h1", "get", "node", "h2", "-o", fields)
                                .out()
                                .equals(address + " " + address)
                        && CLUSTER.tryKubectl("h1", "get", "--raw", "/api/v1/nodes/h2/proxy/healthz")
                                        .exitCode()
                                == 0,
                HostChangesTest::log);
    }

    private static void stopAgent() {
        LAB.kill("h2", SERVICE, "TERM");
        Await.until("the end of the agent", LIMIT, () -> !LAB.isRunning("h2", SERVICE));
    }

    private static int occurrences(String log, String message) {
        return log.split(message, -1).length - 1;
    }

    private static String onServer(String script) {
        return LAB.exec("h1", LIMIT, "sh", "-ec", script).expectSuccess();
    }

    private static String log() {
        return LAB.log("h2", SERVICE);
    }

    private static String sh(String script) {
        return LAB.exec("h2", LIMIT, "sh", "-ec", script).expectSuccess();
    }
}
