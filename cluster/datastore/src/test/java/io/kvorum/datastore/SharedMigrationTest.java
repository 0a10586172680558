package io.kvorum.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Operation;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.DatastoreFlags;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a migration while another server still uses the datastore. */
@Tag("slow")
class SharedMigrationTest {
    private static final InstantSource CLOCK = InstantSource.system();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private Store open() {
        return SqlStore.open(Datastore.defaultIn(directory.resolve("shared")), SqlSettings.DEFAULT, CLOCK);
    }

    private DatastoreSettings settings(String node) {
        return new DatastoreSettings(
                directory.resolve(node),
                directory.resolve("agent"),
                node,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new DatastoreFlags("", "", "", ""),
                true,
                false,
                null,
                OptionalLong::empty);
    }

    private void markAs(String node, Store store) {
        var guard = new MigrationGuard(store, settings(node));
        guard.write(guard.awaitSoleUse(TIMEOUT));
    }

    private static void put(Store store, String key) {
        store.txn(new Operation.Txn(List.of(), List.of(new Operation.Put(Key.of(key), Bytes.utf8("1"))), List.of()));
    }

    private static Store before(String call, Store store, Runnable action) {
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                    if (method.getName().equals(call)) {
                        action.run();
                    }
                    return method.invoke(store, arguments);
                });
    }

    @Test
    void runningServerCannotWriteAfterTheMigration() {
        try (Store store = open()) {
            new MigrationGuard(store, settings("h2")).rejectIfMigrated();
            markAs("h1", store);

            assertThatThrownBy(() -> put(store, "/late"))
                    .isInstanceOf(StoreException.Stopped.class)
                    .hasMessageContaining("has migrated");
        }
    }

    @Test
    void onlyOneOfTwoConcurrentMigrationsProceeds() {
        try (Store store = open()) {
            Store overtaken = before("onLeadership", store, () -> markAs("h1", store));

            assertThatThrownBy(() -> markAs("h2", overtaken)).hasMessageContaining("server h1 has migrated");
        }
    }

    @Test
    void writeDuringTheCopyIsMigrated() throws IOException {
        Store store = open();
        put(store, "/early");
        Store contended = before("txn", store, () -> put(store, "/written-during-the-copy"));
        DatastoreSettings settings = settings("h1");

        new DatastoreMigration(
                        settings, CLOCK, new RestoreDirectories(settings.serverDirectory(), settings.agentDirectory()))
                .move(new SelectedDatastore("the database", true, "", null, _ -> contended));

        try (Stream<Path> files = Files.walk(directory.resolve("h1/db/etcd"))) {
            Path data =
                    files.filter(file -> file.endsWith("data.mdb")).findFirst().orElseThrow();
            assertThat(Files.readString(data, StandardCharsets.ISO_8859_1).contains("/written-during-the-copy"))
                    .as("the key is in %s", data)
                    .isTrue();
        }
    }
}
