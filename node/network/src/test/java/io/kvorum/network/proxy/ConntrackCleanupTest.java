package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.IpFamily;
import io.kvorum.network.NodeWithPod;
import io.kvorum.network.proxy.ServicePortRules.Outside;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an external client's open connection to one of two pods, through the kernel. */
@Tag("slow")
class ConntrackCleanupTest {
    private static final ProxyConfig CONFIG = new ProxyConfig(
            "node",
            NodeWithPod.NODE,
            List.of(),
            "10.42.0.0/16",
            "10.43.0.0/16",
            ControlPlaneAccess.NONE,
            Optional::empty,
            true,
            ProxyOptions.NONE);
    private static final String OTHER_POD = "10.42.0.6";
    /** Connects, waits for input, and only then sends a request. */
    private static final String CALLER = """
            exec 3<>/dev/tcp/$0/30080 || exit 9
            touch connected
            until [ -e asks ]; do sleep 0.02; done
            printf 'GET /BSD HTTP/1.0\\r\\n\\r\\n' >&3
            timeout 5 cat <&3
            """;

    @TempDir
    private Path directory;

    private NodeWithPod hosts;
    private ConntrackCleanup flows;

    @BeforeEach
    void start() {
        hosts = new NodeWithPod();
        hosts.addPod("second", OTHER_POD);
        for (String pod : List.of("pod", "second")) {
            hosts.start(pod, "busybox", "httpd", "-f", "-p", "8080", "-h", "/usr/share/common-licenses");
        }
        flows = new ConntrackCleanup(CONFIG, hosts.place("node"), () -> NodeWithPod.NODE::equals);
    }

    @AfterEach
    void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    private List<ServicePortRules> leadTo(String pod) {
        List<ServicePortRules> rules = List.of(new ServicePortRules(
                "default/web:80/tcp",
                "tcp",
                "10.43.0.7",
                80,
                new Outside(Optional.of(30080), List.of(), List.of(), List.of(), false),
                List.of(new Backend(pod, 8080, false)),
                false,
                Optional.empty()));
        hosts.load("node", NftScript.whole(NftTableBuilder.table(rules, CONFIG)));
        return rules;
    }

    private void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as(what).isLessThan(end);
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** The data that a client reads on a connection opened before the Service's pod changed. */
    private String readAcrossAChange(Set<String> silent) throws Exception {
        flows.follow(leadTo(NodeWithPod.POD), List.of(), Set.of());
        await(
                "a web server in each pod",
                () -> List.of(NodeWithPod.POD, OTHER_POD).stream()
                        .allMatch(pod -> hosts.succeeds(
                                "node", "curl", "-sf", "-o", "/dev/null", "http://" + pod + ":8080/BSD")));
        List<String> command = new ArrayList<>(hosts.place("other"));
        command.addAll(List.of("bash", "-c", CALLER, NodeWithPod.NODE));
        Path output = directory.resolve("output");
        Process caller = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            await("a connection", () -> Files.exists(directory.resolve("connected")));
            flows.follow(leadTo(OTHER_POD), List.of(), silent);
            Files.createFile(directory.resolve("asks"));
            assertThat(caller.waitFor(20, TimeUnit.SECONDS)).isTrue();
            return Files.readString(output);
        } finally {
            caller.destroyForcibly();
        }
    }

    @Test
    void aConnectionToAnUnreachableNodeIsResetSoThatTheClientCanReconnect() throws Exception {
        assertThat(readAcrossAChange(Set.of(NodeWithPod.POD))).contains("reset").doesNotContain("200 OK");
    }

    @Test
    void aConnectionToATerminatingPodContinues() throws Exception {
        assertThat(readAcrossAChange(Set.of())).contains("200 OK");
    }

    /** Without rules, the first datagram creates an entry that ends at the node. An earlier process may have chosen a removed pod. */
    @ParameterizedTest
    @CsvSource({"30514, false", "514, false", "30514, true", "514, true"})
    void udpFlowFromBeforeTheStartIsDeletedAndOthersStay(int port, boolean leadsToRemovedPod) {
        String node = NodeWithPod.NODE;
        addEntry(node, port, leadsToRemovedPod ? OTHER_POD : node, leadsToRemovedPod ? 8514 : port, 1000);
        addEntry(node, port, NodeWithPod.POD, 8514, 1001);
        addEntry("198.51.100.7", port, "198.51.100.7", port, 1002);

        flows.follow(List.of(syslog(node, NodeWithPod.POD)), List.of(), Set.of());

        assertThat(hosts.in("node", "conntrack", "-L", "-p", "udp"))
                .doesNotContain("sport=1000")
                .contains("sport=1001", "sport=1002");
    }

    /** The Service's status lists only the node's main address. A virtual IP can be elsewhere while the pod is replaced. */
    @ParameterizedTest
    @CsvSource({
        "192.0.2.9, 514, true",
        "192.0.2.9, 30514, true",
        "192.0.2.9, 514, false",
        "192.0.2.9, 30514, false",
        "192.0.2.7, 514, false",
        "fd00::9, 514, true",
        "fd00::9, 30514, true",
        "fd00::9, 514, false",
        "fd00::7, 514, false"
    })
    void udpFlowToAnyAddressOfTheNodeFollowsTheNewPod(String address, int port, boolean isLocalMeanwhile) {
        IpFamily family = IpFamily.of(address);
        String node = family.select(NodeWithPod.NODE, "fd00::1");
        String oldPod = family.select(OTHER_POD, "fd42::6");
        String newPod = family.select(NodeWithPod.POD, "fd42::5");
        var config = new ProxyConfig(
                "node",
                node,
                List.of(),
                family.select("10.42.0.0/16", "fd42::/56"),
                family.select("10.43.0.0/16", "fd43::/112"),
                ControlPlaneAccess.NONE,
                Optional::empty,
                true,
                ProxyOptions.NONE);
        var cleanup = new ConntrackCleanup(
                config,
                hosts.place("node"),
                () -> each -> each.equals(node) || (isLocalMeanwhile && each.equals(address)));
        cleanup.follow(List.of(syslog(node, oldPod)), List.of(), Set.of());
        addEntry(address, port, oldPod, 8514, 1000);
        addEntry(address, port, newPod, 8514, 1001);
        addEntry(address, 123, address, 123, 1002);

        cleanup.follow(List.of(syslog(node, newPod)), List.of(), Set.of());

        assertThat(hosts.in("node", "conntrack", "-f", family.select("ipv4", "ipv6"), "-L", "-p", "udp"))
                .doesNotContain("sport=1000")
                .contains("sport=1001", "sport=1002");
    }

    private static ServicePortRules syslog(String node, String pod) {
        IpFamily family = IpFamily.of(node);
        return new ServicePortRules(
                "default/syslog:514/udp",
                "udp",
                family.select("10.43.0.7", "fd43::7"),
                514,
                new Outside(
                        Optional.of(30514),
                        List.of(family.select("192.0.2.7", "fd00::7")),
                        List.of(node),
                        List.of(),
                        false),
                List.of(new Backend(pod, 8514, true)),
                false,
                Optional.empty());
    }

    private void addEntry(String address, int port, String target, int targetPort, int senderPort) {
        String command =
                "conntrack -I -p udp -t 60 -s %1$s -d %2$s --sport %6$d --dport %3$d -r %4$s -q %1$s --reply-port-src %5$d --reply-port-dst %6$d"
                        .formatted(
                                IpFamily.of(address).select(NodeWithPod.OTHER, "fd00::2"),
                                address,
                                port,
                                target,
                                targetPort,
                                senderPort);
        hosts.in("node", command.split(" "));
    }
}
