package io.kvorum.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.network.HostPort;
import io.kvorum.network.NodeWithPod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Connections through the kernel for the DNS redirect, host ports and {@link ProxyArguments}. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProxyTrafficTest {
    private static final String DNS = "10.43.0.10";
    private static final String LOCAL = "169.254.20.10";
    private static final String WEB = "10.43.0.7";

    /** Responds on each port in its arguments with the port and the client's address. */
    private static final String SERVER = """
            import select, socket, sys
            sockets = []
            for argument in sys.argv[1:]:
                host, port = argument.split(":")
                sockets.append(socket.socket(type=socket.SOCK_DGRAM))
                sockets[-1].bind((host, int(port)))
                sockets.append(socket.create_server((host, int(port))))
            while True:
                for each in select.select(sockets, [], [])[0]:
                    tcp = each.type == socket.SOCK_STREAM
                    connection, peer = each.accept() if tcp else each.recvfrom(9)
                    (connection if tcp else each).sendto(f"{each.getsockname()[1]} {peer[0]}\\n".encode(), peer)
            """;

    @AutoClose
    private NodeWithPod hosts;

    @BeforeAll
    void start() {
        hosts = new NodeWithPod();
        hosts.addPod("client", "10.42.0.6");
        hosts.in(
                "node",
                "sh",
                "-ec",
                "ip address add " + LOCAL + " dev lo scope host; ip route add 10.43.0.0/16 dev eth0;"
                        + " echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet");
        hosts.start("node", "python3", "-Sc", SERVER, LOCAL + ":253", LOCAL + ":53");
        hosts.start("pod", "python3", "-Sc", SERVER, ":81", ":82");
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (tcp("node", LOCAL, 53).isEmpty()
                || tcp("node", NodeWithPod.POD, 82).isEmpty()) {
            assertThat(System.nanoTime()).as("the servers").isLessThan(end);
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void dnsQueriesPassAFilterThatAllowsOnlyPort53() {
        load(table(Map.of(), true, BalancerScope.ALL));
        hosts.load(
                "node",
                "table ip cni { chain input { type filter hook input priority 0; iifname cni0 th dport != 53 reject; }; }");

        assertDns("pod", DNS, "253 " + NodeWithPod.POD);
        assertDns("pod", LOCAL, "253 " + NodeWithPod.POD);
        assertDns("node", DNS, "253 ");
        assertThat(tcp("node", LOCAL, 253)).startsWith("253 ");
    }

    @Test
    void aCacheOnTheLocalAddressGetsItsQueriesAndReachesClusterDns() {
        var scope = new BalancerScope(List.of(), List.of(LOCAL + " . udp . 53"));
        load(table(Map.of(), true, scope));
        hosts.load("node", """
                table ip cache {
                  chain queries { type filter hook prerouting priority raw; ip daddr %1$s th dport 53 notrack; }
                  chain responses { type filter hook output priority raw; ip saddr %1$s th sport 53 notrack; }
                }
                """.formatted(LOCAL));

        assertDns("client", LOCAL, "53 ");
        assertDns("client", DNS, "253 ");
        assertDns("node", DNS, "253 ");

        load(table(Map.of(), false, scope));
        assertDns("pod", LOCAL, "253 ");
    }

    @Test
    void nodePortsAreOpenOnlyOnTheListedAddresses() {
        load(Map.of("nodeport-addresses", "127.0.0.1/8,::1/128"));
        assertThat(tcp("node", "127.0.0.1", 30080)).isNotEmpty();
        assertThat(tcp("other", NodeWithPod.NODE, 30080)).isEmpty();

        load(Map.of("nodeport-addresses", "primary"));
        assertThat(tcp("node", "127.0.0.1", 30080)).isEmpty();
        assertThat(tcp("other", NodeWithPod.NODE, 30080)).isNotEmpty();
    }

    @Test
    void masqueradeAllHidesTheClientPod() {
        load(Map.of("masquerade-all", "true"));

        assertThat(tcp("client", WEB, 80)).endsWith(" 10.42.0.1");
    }

    @Test
    void schedulersSelectInTurnOrBySource() {
        load(Map.of("proxy-mode", "ipvs"));
        assertThat(backends()).isEqualTo("81 82 81 82 81 82");

        load(Map.of("proxy-mode", "ipvs", "ipvs-scheduler", "sh"));
        assertThat(backends()).matches("(8[12])( \\1){5}");
    }

    @Test
    void hostPortsWorkWithoutThePortmapPluginUntilThePodIsRemoved() {
        NftTable without = table(Map.of(), true, BalancerScope.ALL);
        NftTable with = without.withChains(HostPortRules.chains(
                List.of(
                        new HostPort("tcp", Optional.empty(), 8081, NodeWithPod.POD, 81),
                        new HostPort("tcp", Optional.of("127.0.0.1"), 8082, NodeWithPod.POD, 82)),
                ControlPlaneAccess.NONE));
        load(with);

        assertThat(tcp("other", NodeWithPod.NODE, 8081)).isEqualTo("81 " + NodeWithPod.OTHER);
        assertThat(tcp("pod", NodeWithPod.NODE, 8081)).startsWith("81 ");
        assertThat(tcp("node", "127.0.0.1", 8082)).startsWith("82 ");
        assertThat(tcp("other", NodeWithPod.NODE, 8082)).isEmpty();

        hosts.load("node", NftScript.change(with, without));
        assertThat(tcp("other", NodeWithPod.NODE, 8081)).isEmpty();
    }

    private String backends() {
        return Stream.generate(() -> tcp("node", WEB, 80).substring(0, 2))
                .limit(6)
                .collect(Collectors.joining(" "));
    }

    private void assertDns(String from, String address, String response) {
        assertThat(List.of(tcp(from, address, 53), request(from, "udp/" + address + "/53", "echo >&3")))
                .as("from %s to %s", from, address)
                .allMatch(text -> text.startsWith(response));
    }

    private String tcp(String from, String address, int port) {
        return request(from, "tcp/" + address + "/" + port, "true");
    }

    /** Returns the response; empty if the connection is refused. */
    private String request(String from, String target, String send) {
        return hosts.in(from, "bash", "-c", "(exec 3<>/dev/%s && %s && head -n1 <&3) || true".formatted(target, send))
                .strip();
    }

    private void load(Map<String, String> arguments) {
        load(table(arguments, true, BalancerScope.ALL));
    }

    private void load(NftTable table) {
        hosts.load("node", "flush ruleset\n" + NftScript.whole(table));
    }

    private static NftTable table(Map<String, String> arguments, boolean proxiesServices, BalancerScope scope) {
        var config = new ProxyConfig(
                "node",
                NodeWithPod.NODE,
                List.of(),
                "10.42.0.0/16",
                "10.43.0.0/16",
                ControlPlaneAccess.NONE,
                () -> Optional.of(new DnsRedirect(List.of(DNS), LOCAL, 253)),
                proxiesServices,
                ProxyArguments.read(arguments, List.of(NodeWithPod.NODE)));
        var web = new ServicePortRules(
                "default/web:80/tcp",
                "tcp",
                WEB,
                80,
                new ServicePortRules.Outside(Optional.of(30080), List.of(), List.of(), List.of(), false),
                List.of(new Backend(NodeWithPod.POD, 81, true), new Backend(NodeWithPod.POD, 82, false)),
                false,
                Optional.empty());
        return NftTableBuilder.table(List.of(web), config, scope, FailFast.NONE);
    }
}
