package io.kvorum.bench;

import io.kvorum.bench.measure.BenchmarkEnvironment;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.files.Directories;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares one server's store on SQLite with embedded etcd, both in this process and on the same disk, and writes a table. {@code
 * Datastores RESULTS-DIRECTORY [--quick]}.
 */
public final class Datastores {
    static final int KEYS = 100_000;
    private static final List<Integer> CLIENTS = List.of(1, 64);
    private static final Duration LEAD = Duration.ofSeconds(1);
    private static final Duration LENGTH = Duration.ofSeconds(4);

    private final Path directory;
    private final boolean isQuick;

    private Datastores(Path directory, boolean isQuick) {
        this.directory = directory;
        this.isQuick = isQuick;
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createTempDirectory("kvorum-datastores");
        try {
            String table = new Datastores(directory, List.of(arguments).contains("--quick")).run();
            Path results = Files.createDirectories(Path.of(arguments[0])).resolve("datastores.md");
            Files.writeString(results, table);
            System.out.println(table + "written to " + results);
        } finally {
            Directories.delete(directory);
        }
    }

    private String run() throws IOException {
        BenchmarkEnvironment surroundings =
                BenchmarkEnvironment.here(InstantSource.system().instant(), isQuick ? "--quick" : "full");
        try (SqlStore sqlite =
                        SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
                Store etcd = embedded()) {
            return String.join("\n", surroundings.lines())
                    + "\n\n| puts | SQLite | embedded etcd |\n|---|---|---|\n"
                    + String.join("", puts(sqlite, etcd))
                    + "\n| SQLite, compacted while it is written to | |\n|---|---|\n"
                    + compaction(sqlite).lines();
        }
    }

    private Store embedded() throws IOException {
        InetSocketAddress address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = new InetSocketAddress(free.getInetAddress(), free.getLocalPort());
        }
        MemberId self = new MemberId(1);
        JRaftLog log = JRaftLog.open(new JRaftLogConfig(
                directory.resolve("wal"),
                self,
                address,
                address,
                List.of(new Member(self, address, false)),
                JRaftLogConfig.Timings.DEFAULT,
                JRaftLogConfig.SNAPSHOT_ENTRIES,
                new PeerSecurity.PlainOnLoopback(),
                JRaftLogConfig.Limits.DEFAULT));
        Store store = EmbeddedStore.open(EngineConfig.in(directory.resolve("state")), log, InstantSource.system());
        store.readBarrier(Duration.ofSeconds(20));
        return store;
    }

    /** Measures both stores in alternating windows, in a different order each round, and reports the medians. */
    private List<String> puts(Store sqlite, Store etcd) {
        List<StorePuts> stores = List.of(new StorePuts(sqlite, KEYS), new StorePuts(etcd, KEYS));
        stores.forEach(StorePuts::fill);
        List<String> lines = new ArrayList<>();
        // the first pass warms up the JIT compiler
        for (int clients : CLIENTS) {
            stores.forEach(store -> store.measure(clients, LEAD, LENGTH, Duration.ZERO));
        }
        for (int clients : CLIENTS) {
            List<List<BlockingClients.Figures>> found = List.of(new ArrayList<>(), new ArrayList<>());
            for (int round = 0; round < (isQuick ? 3 : 5); round++) {
                for (int turn = 0; turn < 2; turn++) {
                    int which = (round + turn) % 2;
                    found.get(which).add(stores.get(which).measure(clients, LEAD, LENGTH, Duration.ZERO));
                }
            }
            lines.add(String.format(
                    Locale.ROOT,
                    "| %d client%s | %s | %s |%n",
                    clients,
                    clients == 1 ? "" : "s",
                    BlockingClients.Figures.median(found.getFirst()),
                    BlockingClients.Figures.median(found.getLast())));
        }
        return lines;
    }

    /** Compacts more often than an API server's five minutes, so that a run has several compactions. */
    private CompactedUpdates.Figures compaction(SqlStore sqlite) {
        return isQuick
                ? new CompactedUpdates(sqlite, Duration.ofMinutes(1), Duration.ofSeconds(15)).run()
                : new CompactedUpdates(sqlite, Duration.ofMinutes(10), Duration.ofMinutes(2)).run();
    }
}
