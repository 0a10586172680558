package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.raft.MemberId;
import io.kvorum.snapshot.DatabaseContent;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.store.testing.SingleMemberLog;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engine stands for any store: nothing but {@link io.kvorum.store.Store} is used of it. */
class EtcdShimTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final AtomicInteger changes = new AtomicInteger();
    private final AtomicBoolean isAlarmOn = new AtomicBoolean();
    private EmbeddedStore store;
    private EtcdShim shim;
    private volatile Optional<String> obstacle = Optional.empty();

    @BeforeEach
    void start() {
        assumeTrue(Commands.areThere(), "etcd of Debian is not installed (./check --full provides it)");
        store = EmbeddedStore.open(
                EngineConfig.in(directory.resolve("state")), new SingleMemberLog(), InstantSource.system());
        var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        shim = new EtcdShim(
                EtcdServerConfig.of(
                        List.of(any),
                        Optional.empty(),
                        List.of(any),
                        7,
                        new EtcdServerConfig.Names(
                                "box-1", List.of("http://127.0.0.1:2380"), List.of("http://127.0.0.1:2379"))),
                new EtcdShim.Source(
                        store,
                        new MemberId(0xab),
                        () -> 4096,
                        () -> new DatabaseContent(store, 4096, directory),
                        new EtcdShim.Quota(8192, isAlarmOn::get, () -> isAlarmOn.set(false))),
                () -> {
                    changes.incrementAndGet();
                    return obstacle;
                });
        shim.start();
    }

    @AfterEach
    void stop() {
        if (shim != null) {
            shim.close();
            store.close();
        }
    }

    private String etcdctl(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Commands.ETCDCTL.toString(),
                "--endpoints=http://127.0.0.1:" + shim.addresses().getFirst().getPort()));
        command.addAll(List.of(arguments));
        return Commands.run(command, Map.of("ETCDCTL_API", "3"), "", LIMIT);
    }

    @Test
    void etcdctlReadsWritesAndWatchesKeys() {
        assertThat(etcdctl("put", "a", "1")).isEqualTo("OK\nexit 0\n");
        assertThat(etcdctl("put", "a", "2", "--prev-kv")).isEqualTo("OK\na\n1\nexit 0\n");
        assertThat(etcdctl("get", "--prefix", "")).isEqualTo("a\n2\nexit 0\n");
        assertThat(etcdctl("del", "a")).isEqualTo("1\nexit 0\n");
        String history = Commands.run(
                List.of(
                        "/usr/bin/timeout",
                        "5",
                        Commands.ETCDCTL.toString(),
                        "--endpoints=http://127.0.0.1:"
                                + shim.addresses().getFirst().getPort(),
                        "watch",
                        "a",
                        "--rev=2"),
                Map.of("ETCDCTL_API", "3"),
                "",
                LIMIT);
        assertThat(history).startsWith("PUT\na\n1\nPUT\na\n2\nDELETE\na\n");
    }

    @Test
    void anOperatorSeesASingleHealthyMember() {
        assertThat(etcdctl("endpoint", "health")).contains("is healthy").endsWith("exit 0\n");
        assertThat(etcdctl("endpoint", "status"))
                .contains(" ab, ")
                .contains("true")
                .endsWith("exit 0\n");
        assertThat(etcdctl("member", "list")).contains("ab, started, box-1").endsWith("exit 0\n");
        assertThat(etcdctl("alarm", "list")).isEqualTo("exit 0\n");
        assertThat(etcdctl("defrag")).endsWith("exit 0\n");
        assertThat(changes).hasValue(0);
    }

    @Test
    void operatorCanDisarmTheQuotaAlarm() {
        isAlarmOn.set(true);
        assertThat(etcdctl("alarm", "list")).isEqualTo("memberID:171 alarm:NOSPACE \nexit 0\n");
        assertThat(etcdctl("endpoint", "status")).contains("memberID:171 alarm:NOSPACE");

        assertThat(etcdctl("alarm", "disarm")).isEqualTo("memberID:171 alarm:NOSPACE \nexit 0\n");
        assertThat(etcdctl("alarm", "list")).isEqualTo("exit 0\n");
    }

    @Test
    void aSnapshotHoldsEveryKey() {
        etcdctl("put", "a", "1");
        etcdctl("put", "b", "2");
        etcdctl("put", "a", "3");
        Path file = directory.resolve("saved.db");

        assertThat(etcdctl("snapshot", "save", file.toString())).endsWith("exit 0\n");
        try (SnapshotFile saved = SnapshotFile.open(file)) {
            List<String> keys = new ArrayList<>();
            saved.history((at, isDeletion, item) ->
                    keys.add(item.key().bytes().utf8() + "=" + item.value().utf8()));
            assertThat(keys).containsExactly("b=2", "a=3");
        }
        assertThat(Commands.run(
                        List.of(Commands.ETCDCTL.toString(), "snapshot", "status", file.toString()),
                        Map.of("ETCDCTL_API", "3"),
                        "",
                        LIMIT))
                .endsWith("exit 0\n");
    }

    @Test
    void etcdOnlyMethodStartsMigration() {
        assertThat(etcdctl("lease", "grant", "60", "--command-timeout=2s"))
                .contains("needs embedded etcd, and the server is migrating to it from SQLite")
                .endsWith("exit 1\n");
        assertThat(changes).hasPositiveValue();
    }

    @Test
    void etcdOnlyMethodReportsWhyMigrationIsImpossible() {
        obstacle = Optional.of("the disk is full");

        assertThat(etcdctl("lease", "grant", "60", "--command-timeout=20s"))
                .contains("cannot migrate to it: the disk is full")
                .endsWith("exit 1\n");
    }
}
