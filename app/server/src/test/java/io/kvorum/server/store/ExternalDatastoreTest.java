package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.datastore.MigrationGuard;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalDatastoreTest {
    private static final InstantSource CLOCK = InstantSource.system();

    @TempDir
    private Path directory;

    private final ShutdownStack parts = new ShutdownStack();
    private Store store;

    @BeforeEach
    void aDatabase() {
        store = SqlStore.open(Datastore.defaultIn(directory.resolve("db")), SqlSettings.DEFAULT, CLOCK);
    }

    @AfterEach
    void close() {
        parts.close();
    }

    private ServerConfig config(String server, String... flags) {
        List<String> all =
                new ArrayList<>(List.of("--data-dir", directory.resolve(server).toString(), "--node-ip", "127.0.0.1"));
        all.addAll(List.of(flags));
        return ServerConfigReader.read(
                Settings.merge(OptionTable.server(), all, Map.of(), new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo(server, () -> "127.0.0.1", () -> "0123abcd"));
    }

    private ServerFiles start(String server, SelectedDatastore.Opening opening, String... flags)
            throws InterruptedException {
        return datastore(server, opening, flags).prepare();
    }

    private ExternalDatastore datastore(String server, SelectedDatastore.Opening opening, String... flags) {
        var chosen = new SelectedDatastore("the database", true, "dump it", null, opening);
        var config = config(server, flags);
        return new ExternalDatastore(config, chosen, config.storeGuard(CLOCK), parts, CLOCK);
    }

    @Test
    void serversWithTheSameEndpointAndTokenFormOneCluster() throws InterruptedException {
        ServerFiles first = start("first", _ -> store, "--token", "secret");

        ServerFiles second = start("second", _ -> store, "--token", "secret");
        assertThat(second.certificates().serverCaPem())
                .isEqualTo(first.certificates().serverCaPem());
        assertThat(second.token()).isEqualTo(first.token());
        assertThat(second.member().id()).isNotEqualTo(first.member().id());

        ServerFiles third = start("third", _ -> store, "--token", first.token().secureForm());
        assertThat(third.token()).isEqualTo(first.token());
        assertThatThrownBy(() -> start("fourth", _ -> store, "--token", "wrong"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("a different token");
    }

    @Test
    void restartWithoutTheEndpointIsRejected() throws InterruptedException {
        ServerFiles ignored = start("first", _ -> store);

        assertThatThrownBy(() -> SelectedDatastore.of(config("first").datastoreSettings()))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("(the database)");
    }

    @Test
    void emptyDatastoreIsRejectedByAServerThatBelongedToACluster() throws Exception {
        start("first", _ -> store);
        Store empty = SqlStore.open(Datastore.defaultIn(directory.resolve("other")), SqlSettings.DEFAULT, CLOCK);

        assertThatThrownBy(() -> start("first", _ -> empty))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("holds no cluster")
                .hasMessageContaining("db/server/datastore");

        Files.delete(directory.resolve("first/server/db/server/datastore"));
        assertThat(start("first", _ -> empty)).isNotNull();
    }

    @Test
    void emptyDatastoreIsRejectedByAServerThatRanK3s() {
        ServerCertificates.open(directory.resolve("first/server/tls"), CLOCK);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> start("first", _ -> store)).hasMessageContaining("holds no cluster");
        }
    }

    @Test
    void migratedDatastoreIsRejectedExceptToRepeatTheMigration() {
        var mark = new MigrationGuard(store, config("first").datastoreSettings());
        mark.write(mark.awaitSoleUse(Duration.ofSeconds(20)));

        assertThat(mark.awaitSoleUse(Duration.ofSeconds(20))).isNotNull();
        assertThatThrownBy(() -> start("second", _ -> store)).hasMessageContaining("server first has migrated");
        assertThatThrownBy(() -> new MigrationGuard(store, config("second").datastoreSettings())
                        .awaitSoleUse(Duration.ofSeconds(20)))
                .hasMessageContaining("Join that server with --server");
    }

    @Test
    void migrationIsRejectedWhileAnotherServerLeads() {
        var followed = (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (_, method, arguments) ->
                        method.getName().equals("onLeadership") ? null : method.invoke(store, arguments));

        assertThatThrownBy(() -> new MigrationGuard(followed, config("second").datastoreSettings())
                        .awaitSoleUse(Duration.ofMillis(50)))
                .hasMessageContaining("another server is using the datastore");
    }

    @Test
    void incompleteSnapshotOfAKilledServerIsDeleted() throws Exception {
        Path half = directory.resolve("first/server/db/server/scratch/stream-1.db");
        Files.createDirectories(half.getParent());
        Files.writeString(half, "half a snapshot");

        var ignored = start("first", _ -> store);

        assertThat(half).doesNotExist();
    }

    @Test
    void joiningServerLearnsWhichPortBlocksTheMigration() throws Exception {
        ExternalDatastore datastore = sqlite("--node-ip", "127.0.0.61");
        var ignored = datastore.prepare();

        try (var _ = new ServerSocket(2380, 1, InetAddress.getByName("127.0.0.61"))) {
            assertThat(datastore.letOthersJoin())
                    .contains("cannot migrate from SQLite to embedded etcd: port 2380 on 127.0.0.61 is in use");
            assertThat(datastore.isMigrationPending()).isFalse();
        }
        assertThat(datastore.letOthersJoin()).contains("is migrating from SQLite to embedded etcd");
        assertThat(datastore.isMigrationPending()).isTrue();
    }

    private ExternalDatastore sqlite(String... flags) {
        var sqlite = new SelectedDatastore("SQLite", false, "copy it", directory.resolve("db/db/state.db"), _ -> store);
        var config = config("first", flags);
        return new ExternalDatastore(config, sqlite, config.storeGuard(CLOCK), parts, CLOCK);
    }

    @Test
    void invalidEtcdArgumentsAreRejectedOnSqlite() {
        assertThatThrownBy(() -> sqlite("--etcd-arg=heartbeat-interval=often").prepare())
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("heartbeat-interval must be a number");
    }

    @Test
    void aServerThatStartsBeforeItsDatabaseWaitsForIt() throws InterruptedException {
        var attempts = new AtomicInteger();

        ServerFiles files = start("first", _ -> {
            if (attempts.incrementAndGet() < 2) {
                throw new StoreException.NoQuorum(Instant.EPOCH, "the database does not answer");
            }
            return store;
        });

        assertThat(attempts).hasValue(2);
        assertThat(files.token().password()).isNotEmpty();
    }

    @Test
    void serverExitsWhenItsDatastoreHasStopped() throws InterruptedException {
        ExternalDatastore datastore = datastore("first", _ -> store);
        ServerFiles ignored = datastore.prepare();
        datastore.rejectStopped();
        store.close();

        assertThatThrownBy(datastore::rejectStopped)
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("the datastore is unavailable");
    }
}
