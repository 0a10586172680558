package io.kvorum.bench;

import io.kvorum.bench.measure.BenchmarkEnvironment;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.DatastoreFlags;
import io.kvorum.store.Consistency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Benchmarks one server's store on running, empty databases, and writes a table. {@code DatabaseServers RESULTS-DIRECTORY ENDPOINT...} */
public final class DatabaseServers {
    private static final int KEYS = 10_000;
    private static final List<Integer> CLIENTS = List.of(1, 64);
    private static final int ROUNDS = 3;
    private static final Duration LEAD = Duration.ofSeconds(1);
    private static final Duration LENGTH = Duration.ofSeconds(4);

    private DatabaseServers() {}

    public static void main(String[] arguments) throws IOException {
        Path results = Files.createDirectories(Path.of(arguments[0])).resolve("database-servers.md");
        List<String> lines =
                new ArrayList<>(BenchmarkEnvironment.here(InstantSource.system().instant(), "full")
                        .lines());
        lines.add("- CPU time and bytes to disk exclude the database server");
        lines.add("");
        lines.add("| puts | clients | |");
        lines.add("|---|---|---|");
        for (String endpoint : List.of(arguments).subList(1, arguments.length)) {
            lines.addAll(measure(endpoint));
        }
        Files.write(results, lines);
        System.out.println(String.join("\n", lines) + "\nwritten to " + results);
    }

    private static List<String> measure(String endpoint) {
        Datastore database = Datastore.parse(new DatastoreFlags(endpoint, "", "", ""), Path.of("/"))
                .orElseThrow(() -> new IllegalArgumentException("not a SQL database: " + endpoint));
        List<String> lines = new ArrayList<>();
        try (SqlStore store = SqlStore.open(database, SqlSettings.DEFAULT, InstantSource.system())) {
            rejectCluster(store);
            StorePuts puts = new StorePuts(store, KEYS);
            puts.fill();
            for (int clients : CLIENTS) {
                List<BlockingClients.Figures> rounds = new ArrayList<>();
                for (int round = 0; round < ROUNDS; round++) {
                    rounds.add(puts.measure(clients, LEAD, LENGTH, Duration.ZERO));
                }
                lines.add(String.format(
                        Locale.ROOT,
                        "| %s | %d | %s |",
                        endpoint.substring(0, endpoint.indexOf(':')),
                        clients,
                        BlockingClients.Figures.median(rounds)));
            }
        }
        return lines;
    }

    /** Rejects a database that holds a cluster, whose API servers could not read the benchmark's values. */
    private static void rejectCluster(SqlStore store) {
        var namespaces = new Operation.Range(KeyRange.prefix(Key.of("/registry/namespaces/")), Revision.ZERO, 1);
        if (!store.range(namespaces, Consistency.LINEARIZABLE).answer().items().isEmpty()) {
            throw new IllegalArgumentException("this database already contains a cluster; specify an empty one");
        }
    }
}
