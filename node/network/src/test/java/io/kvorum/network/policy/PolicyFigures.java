package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.kvorum.model.IpFamily;
import io.kvorum.network.NftRuleset;
import io.kvorum.network.NodeWithPod;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Measures the cost of a new connection between two pods of a node with no policy, one, and 1,000 that all select the server pod. The
 * cases alternate, so that other load on the host affects them equally. Run by name.
 */
class PolicyFigures {
    private static final int ROUNDS = 40;
    private static final int CONNECTIONS = 1000;
    private static final int PORT = 8080;
    private static final String CALLER = "10.42.0.6";

    /** Nodes follow connections anyway, for Services. */
    private static final String CONNTRACK = """
            table ip others {
              chain postrouting {
                type nat hook postrouting priority srcnat; policy accept;
                ip daddr 10.42.0.0/16 return
                masquerade
              }
            }
            """;

    /** Accepts a connection and waits for the client to close it. */
    static final class Called {
        public static void main(String[] arguments) throws IOException {
            try (var listener = new ServerSocket(PORT, 1000)) {
                while (true) {
                    try (Socket caller = listener.accept()) {
                        caller.getInputStream().read();
                    } catch (IOException hungUp) {
                        // Expected.
                    }
                }
            }
        }
    }

    /** Connects many times for each line that it reads, and prints the elapsed and CPU time per connection in µs. */
    static final class Caller {
        public static void main(String[] arguments) throws IOException {
            var threads = ManagementFactory.getThreadMXBean();
            var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            while (lines.readLine() != null) {
                long[] took = new long[CONNECTIONS];
                long processor = threads.getCurrentThreadCpuTime();
                for (int i = 0; i < CONNECTIONS; i++) {
                    long begin = System.nanoTime();
                    try (var socket = new Socket()) {
                        socket.setSoLinger(true, 0); // the port is free again at once
                        socket.connect(new InetSocketAddress(NodeWithPod.POD, PORT), 2000);
                        took[i] = System.nanoTime() - begin;
                    }
                }
                processor = threads.getCurrentThreadCpuTime() - processor;
                Arrays.sort(took);
                System.out.printf("%.2f %.2f%n", took[CONNECTIONS / 2] / 1e3, processor / 1e3 / CONNECTIONS);
            }
        }
    }

    private static List<NetworkPolicy> policies(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Serialization.unmarshal(
                        """
                        apiVersion: networking.k8s.io/v1
                        kind: NetworkPolicy
                        metadata: {name: p%1$d, namespace: shop}
                        spec:
                          podSelector: {matchLabels: {app: web}}
                          ingress:
                          - from: [{podSelector: {matchLabels: {role: r%1$d}}}, {ipBlock: {cidr: 10.%2$d.%3$d.0/24}}]
                            ports: [{port: %4$d}]
                        """.formatted(i, 100 + i / 250, i % 250, PORT + i), NetworkPolicy.class))
                .toList();
    }

    private static PolicyTable.View view(int policies, String... further) {
        List<PolicyPod> pods = new ArrayList<>();
        pods.add(new PolicyPod("shop", Map.of("app", "web"), NodeWithPod.POD, new TreeMap<>(), "node"));
        pods.add(new PolicyPod("shop", Map.of("role", "r0"), CALLER, new TreeMap<>(), "node"));
        for (String address : further) {
            pods.add(new PolicyPod("shop", Map.of("role", "r7"), address, new TreeMap<>(), "other"));
        }
        return new PolicyTable.View(IpFamily.IPV4, policies(policies), Map.of("shop", Map.of()), pods);
    }

    private static Process java(NodeWithPod hosts, String where, Class<?> program) {
        List<String> words = new ArrayList<>(hosts.place(where));
        words.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
        try {
            return new ProcessBuilder(words)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
    }

    /** The elapsed time and the CPU time of a connection. */
    private record Round(double took, double processor) {}

    private static Round round(Process caller) throws IOException {
        caller.outputWriter().write("go\n");
        caller.outputWriter().flush();
        String[] figures = caller.inputReader().readLine().split(" ");
        return new Round(Double.parseDouble(figures[0]), Double.parseDouble(figures[1]));
    }

    @Test
    @Timeout(280)
    void print() throws IOException {
        Map<String, NftRuleset> tables = new LinkedHashMap<>();
        tables.put("no policy", PolicyTable.NONE);
        tables.put("1 policy", PolicyTable.of(view(1), "node", List.of(PolicyTable.REJECT), _ -> {}));
        tables.put("1,000 policies", PolicyTable.of(view(1000), "node", List.of(PolicyTable.REJECT), _ -> {}));
        try (var hosts = new NodeWithPod()) {
            hosts.addPod("caller", CALLER);
            hosts.in("node", "sh", "-c", "echo 1 >/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close");
            hosts.load("node", CONNTRACK);
            Process called = java(hosts, "pod", Called.class);
            Process caller = java(hosts, "caller", Caller.class);
            try {
                Map<String, List<Round>> rounds = new LinkedHashMap<>();
                for (int i = -5; i < ROUNDS; i++) {
                    for (var table : tables.entrySet()) {
                        hosts.load("node", table.getValue().whole());
                        Round round = round(caller);
                        if (i >= 0) {
                            rounds.computeIfAbsent(table.getKey(), each -> new ArrayList<>())
                                    .add(round);
                        }
                    }
                }
                rounds.forEach((name, all) -> System.out.printf(
                        "%s: connected after %.1f us, the caller's processor time is %.1f us%n",
                        name, median(all, Round::took), median(all, Round::processor)));
            } finally {
                caller.destroyForcibly();
                called.destroyForcibly();
            }
            printChange(hosts);
        }
    }

    /** Measures the cost of adding a pod on another node with 1,000 policies. */
    private static void printChange(NodeWithPod hosts) {
        PolicyTable.View without = view(1000);
        PolicyTable.View with = view(1000, "10.42.1.9");
        NftRuleset known = PolicyTable.of(without, "node", List.of(PolicyTable.REJECT), _ -> {});
        hosts.load("node", known.whole());
        var threads = ManagementFactory.getThreadMXBean();
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            long begin = threads.getCurrentThreadCpuTime();
            NftRuleset next = PolicyTable.of(i % 2 == 0 ? with : without, "node", List.of(PolicyTable.REJECT), _ -> {});
            String script = next.changeFrom(known);
            long computed = threads.getCurrentThreadCpuTime();
            long loading = System.nanoTime();
            hosts.load("node", script);
            rounds.add(new Round((System.nanoTime() - loading) / 1e6, (computed - begin) / 1e6));
            known = next;
        }
        System.out.printf(
                "a pod comes or goes under 1,000 policies: %.0f ms of processor time to compute, %.0f ms to load%n",
                median(rounds, Round::processor), median(rounds, Round::took));
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
        double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
