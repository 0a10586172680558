package io.kvorum.e2e.shape;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** Compares the pods on h1 and h2 with namespaces behind a bridge and the same tunnel on h3 and h4; {@code ./dev bench tunnels} runs it. */
class TunnelBenchmark {
    private static final int RUNS = Integer.getInteger("site.runs", 7);
    private static final String IN_POD = "nsenter -n -t $(pgrep -of '^httpd') ";
    private static final String BY_HAND = "nsenter --net=/run/netns/pod ";

    @RegisterExtension
    private final Lab lab = new Lab("tun", "10.181.2", 4);

    @Test
    void throughput() throws IOException {
        var page = new StringBuilder("""
                # Pod-to-pod throughput

                `./dev bench tunnels`: medians of %d alternating iperf3 runs of 3 s, between lab hosts that share the CPUs
                (%s), on Linux %s.
                The reference has the same bridge, tunnel and MTU, but no Kubernetes, connection tracking or firewall.

                | backend | Kvorum | by hand | ratio |
                |---|---|---|---|
                """.formatted(RUNS, ResultTable.cpus(), System.getProperty("os.version")));
        for (String backend : List.of("vxlan", "wireguard-native")) {
            page.append(measure(backend));
            lab.recreate();
        }
        Files.writeString(Lab.repository().resolve("tests/bench/results/tunnels.md"), page);
        System.out.print(page);
    }

    private String measure(String backend) {
        var site = new EchoPods(lab);
        site.cluster.start("h1", List.of("--flannel-backend=" + backend));
        site.cluster.awaitReady("h1");
        site.startAgent("h2", lab.url("h1"));
        site.deploy("h1", "h2");
        List.of(3, 4).forEach(number -> site.on("h" + number, byHand(backend, number)));
        lab.spawn("h2", "iperf", List.of("sh", "-c", IN_POD + "iperf3 -s"));
        lab.spawn("h4", "iperf", List.of("sh", "-c", BY_HAND + "iperf3 -s"));
        site.awaitConnected("h1", "h2");
        String pod = site.podAddresses("h2").getFirst();
        double[] ours = new double[RUNS];
        double[] theirs = new double[RUNS];
        for (int run = 0; run < RUNS; run++) {
            ours[run] = gigabits(site, "h1", IN_POD, pod);
            theirs[run] = gigabits(site, "h3", BY_HAND, "10.50.4.2");
        }
        Stream.of(ours, theirs).forEach(Arrays::sort);
        assertThat(List.of(ours[0], theirs[0])).allMatch(rate -> rate > 0);
        String name = backend + (site.log("h1").contains("wireguard-go") ? " (wireguard-go)" : "");
        return "| %s | %.2f Gbit/s | %.2f Gbit/s | %.2f |%n"
                .formatted(name, ours[RUNS / 2], theirs[RUNS / 2], ours[RUNS / 2] / theirs[RUNS / 2]);
    }

    private static double gigabits(EchoPods site, String host, String prefix, String address) {
        return JsonMapper.shared()
                        .readTree(site.on(host, prefix + "iperf3 -J -t 3 -c " + address))
                        .at("/end/sum_received/bits_per_second")
                        .asDouble()
                / 1e9;
    }

    private String byHand(String backend, int number) {
        return "PATH=$PATH:%s own=%d other=%d peer=%s backend=%s%n"
                        .formatted(
                                Distribution.DIRECTORY.resolve("programs/bin"),
                                number,
                                7 - number,
                                lab.address("h" + (7 - number)),
                                backend)
                + """
                key() { printf "%032d" $1 | base64; }
                if [ $backend = vxlan ]; then
                  mtu=1450
                  ip link add tunnel type vxlan id 1 dstport 8472 remote $peer dev eth0
                else
                  mtu=1420
                  ip link add tunnel type wireguard || setsid -f wireguard-go --foreground tunnel </dev/null >/dev/null 2>&1
                  until wg show tunnel; do sleep 0.1; done
                  wg set tunnel listen-port 51820 private-key <(key $own) peer $(key $other | wg pubkey) endpoint $peer:51820 allowed-ips 10.50.0.0/16
                fi
                sysctl -w net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=0
                ip link set tunnel up mtu $mtu
                ip address add 10.50.0.$own/24 dev tunnel
                ip route add 10.50.$other.0/24 via 10.50.0.$other
                ip netns add pod
                ip link add br0 up type bridge
                ip address add 10.50.$own.1/24 dev br0
                ip link add pod0 up mtu $mtu master br0 type veth peer name eth0 netns pod
                printf '%s\\n' "link set eth0 up mtu $mtu" "address add 10.50.$own.2/24 dev eth0" "route add default via 10.50.$own.1" |
                  nsenter --net=/run/netns/pod ip -batch -
                """;
    }
}
