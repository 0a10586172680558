package io.kvorum.bench;

import io.kvorum.bench.measure.ProcessStats;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Benchmarks object writes through API servers. {@code ServerWrites SECONDS} reads one command per line, responds to each with {@code
 * done}, and finally prints a table of medians.
 *
 * <ul>
 * <li>{@code DATASTORE ADDRESS PID CERTIFICATES} measures a server that has just started
 * <li>{@code warm-up} loads all named servers
 * <li>{@code measure} measures all of them, in a different order each time
 * <li>{@code forget} discards the results so far, which served to warm up this program
 * </ul>
 */
public final class ServerWrites {
    private static final int MANY = 64;
    private static final int WARMING_ROUNDS = 2;
    /** The time for the clients to connect. */
    private static final Duration LEAD = Duration.ofSeconds(1);

    private final Duration length;
    private List<Server> servers = new ArrayList<>();
    /** Keyed by scenario, then by datastore, in the order of the run. */
    private final Map<String, Map<String, List<BlockingClients.Figures>>> found = new LinkedHashMap<>();

    private ServerWrites(Duration length) {
        this.length = length;
    }

    public static void main(String[] arguments) throws IOException {
        // otherwise Java keeps only five connections, for five seconds
        System.setProperty("http.maxConnections", String.valueOf(MANY));
        System.setProperty("http.keepAlive.time.server", "300");
        var writes = new ServerWrites(Duration.ofSeconds(Integer.parseInt(arguments[0])));
        var orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            writes.obey(order);
            System.out.println("done");
        }
        writes.print();
    }

    private void obey(String order) {
        switch (order) {
            case "warm-up" -> servers.forEach(this::warmUp);
            case "measure" -> {
                servers.forEach(server -> measure("warm", server));
                servers = new ArrayList<>(servers.reversed());
            }
            case "forget" -> {
                servers.clear();
                found.clear();
            }
            default -> {
                Server server = Server.parse(order);
                servers.add(server);
                measure("first minute", server);
            }
        }
    }

    private record Server(String datastore, BlockingClients creates, BlockingClients updates) {
        static Server parse(String line) {
            String[] parts = line.split(" ");
            var objects = new ConfigMapWrites(URI.create(parts[1]), Path.of(parts[3]));
            var process = new ProcessStats(Path.of("/proc", parts[2]));
            return new Server(
                    parts[0],
                    new BlockingClients(process, objects::create),
                    new BlockingClients(process, objects::update));
        }
    }

    private void warmUp(Server server) {
        for (int i = 0; i < WARMING_ROUNDS; i++) {
            var _ = server.creates().measure(MANY, Duration.ZERO, length, Duration.ZERO);
            var _ = server.updates().measure(MANY, Duration.ZERO, length, Duration.ZERO);
        }
    }

    private void measure(String when, Server server) {
        for (int clients : List.of(1, MANY)) {
            String who = when + ", " + clients + (clients == 1 ? " client" : " clients");
            add(who + " creating", server, server.creates().measure(clients, LEAD, length, Duration.ZERO));
            add(who + " updating", server, server.updates().measure(clients, LEAD, length, Duration.ZERO));
        }
    }

    private void add(String what, Server server, BlockingClients.Figures figures) {
        System.err.println(server.datastore() + ", " + what + ": " + figures);
        found.computeIfAbsent(what, _ -> new LinkedHashMap<>())
                .computeIfAbsent(server.datastore(), _ -> new ArrayList<>())
                .add(figures);
    }

    private void print() {
        if (found.isEmpty()) {
            return;
        }
        List<String> datastores = List.copyOf(found.values().iterator().next().keySet());
        System.out.println("| ConfigMaps of 1 KB | " + String.join(" | ", datastores) + " |");
        System.out.println("|---" + "|---".repeat(datastores.size()) + "|");
        found.forEach((what, figures) -> {
            List<String> cells = figures.values().stream()
                    .map(rounds -> String.valueOf(BlockingClients.Figures.median(rounds)))
                    .toList();
            System.out.println("| " + what + " | " + String.join(" | ", cells) + " |");
        });
    }
}
