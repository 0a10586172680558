package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.sql.dialect.SqliteSequence;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a K3s database can be opened and stays usable by K3s. */
@Tag("slow")
class K3sDatabaseTest implements StoreCalls {
    @TempDir
    Path directory;

    private Datastore.Sqlite datastore;
    private @Nullable Store store;

    @Override
    public Store store() {
        return Objects.requireNonNull(store);
    }

    @AfterEach
    void close() {
        if (store != null) {
            store.close();
        }
    }

    @BeforeEach
    void writtenByK3s() throws Exception {
        datastore = Datastore.defaultIn(directory);
        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            k3s.row("compact_rev_key", 1, 0, 0, 0, 0, "", null)
                    .row("/registry/health", 1, 0, 0, 0, 0, "{}", null)
                    .row("/registry/pods/a", 1, 0, 0, 0, 0, "a1", null)
                    .row("/registry/pods/a", 0, 0, 3, 3, 0, "a2", "a1")
                    .row("gap-5", 0, 1, 0, 0, 0, "", null)
                    .row("/registry/pods/b", 1, 0, 0, 0, 0, "b1", null)
                    .row("/registry/pods/b", 0, 1, 0, 6, 0, "", "b1")
                    .row("/registry/pods/b", 1, 0, 0, 7, 0, "b2", "");
        }
    }

    private void open() {
        store = SqlStore.open(datastore, SqlSettings.DEFAULT, InstantSource.system());
    }

    @Test
    void k3sDataIsReadWithItsRevisionsAndHistory() throws Exception {
        open();
        try (WatchStream watch = watch("/registry/pods/", 3)) {
            assertThat(store().status().revision()).isEqualTo(new Revision(8));
            assertThat(keys("/")).containsExactly("/registry/health", "/registry/pods/a", "/registry/pods/b");
            assertThat(get("/registry/pods/a")).contains("a2");
            assertThat(get("/registry/pods/a", new Revision(3))).contains("a1");
            assertThat(StoreCalls.take(watch, 5))
                    .containsExactly(
                            "3 /registry/pods/a=a1",
                            "4 /registry/pods/a=a2 was a1",
                            "6 /registry/pods/b=b1",
                            "7 /registry/pods/b deleted was b1",
                            "8 /registry/pods/b=b2");
        }
    }

    @Test
    void writtenRowsMatchWhatK3sWouldWrite() throws Exception {
        open();
        put("/registry/pods/a", "a3");
        delete("/registry/pods/a");
        put("/registry/pods/a", "a4");
        put("/registry/pods/c", "c1");
        store().close();

        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            assertThat(k3s.rows())
                    .endsWith(
                            "9 /registry/pods/a 0 0 3 4 0 a3 a2",
                            "10 /registry/pods/a 0 1 3 9 0  a3",
                            "11 /registry/pods/a 1 0 0 10 0 a4 -",
                            "12 /registry/pods/c 1 0 0 0 0 c1 -");
            assertThat(k3s.texts("SELECT seq FROM sqlite_sequence WHERE name = 'kine'"))
                    .containsExactly("12");
        }
    }

    @Test
    void k3sContinuesAFewIdsAfterAKilledServer() throws Exception {
        open();
        long newest = put("/registry/pods/a", "a3").value();
        Datastore.Sqlite left = Datastore.defaultIn(directory.resolve("killed"));
        Files.createDirectories(left.file().getParent());
        try (K3sDatabase running = K3sDatabase.look(datastore.file())) {
            running.run("VACUUM INTO '" + left.file() + "'");
        }
        store().close();

        try (K3sDatabase k3s = K3sDatabase.open(left.file())) {
            k3s.row("/registry/pods/d", 1, 0, 0, 0, 0, "d1", null);
            assertThat(Long.parseLong(k3s.texts("SELECT MAX(id) FROM kine").getFirst()))
                    .isBetween(newest + 1, newest + SqliteSequence.MAX_AHEAD + 1);
        }
        datastore = left;
        open();
        assertThat(get("/registry/pods/d")).contains("d1");
    }

    @Test
    void smallChangesWriteSmallPagesInNewAndK3sFiles() throws Exception {
        open();
        store().close();
        Datastore.Sqlite fromK3s = datastore;
        datastore = Datastore.defaultIn(directory.resolve("new"));
        open();
        store().close();

        for (Datastore.Sqlite each : List.of(fromK3s, datastore)) {
            try (K3sDatabase made = K3sDatabase.look(each.file())) {
                assertThat(made.texts("PRAGMA page_size")).containsExactly("" + SqliteDialect.PAGE_BYTES);
                assertThat(made.texts("PRAGMA journal_mode")).containsExactly("wal");
            }
        }
    }

    @Test
    void freePagesOfAK3sFileAreNotCopied() throws Exception {
        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            k3s.run("INSERT INTO kine (name, value) VALUES ('/gone', zeroblob(60000000))");
            k3s.run("DELETE FROM kine WHERE name = '/gone'");
        }
        File journal = datastore.file().resolveSibling("state.db-journal").toFile();
        long largest = 0;
        Thread opening = Thread.ofPlatform().start(this::open);
        while (!opening.join(Duration.ofMillis(1))) {
            largest = Math.max(largest, journal.length());
        }

        assertThat(get("/registry/pods/a")).contains("a2");
        assertThat(largest).isLessThan(1_000_000);
        assertThat(Files.size(datastore.file())).isLessThan(1_000_000);
    }

    @Test
    void fileWithoutDiskSpaceForACopyIsServedUnconverted() throws Exception {
        SqliteDialect onFullDisk = new SqliteDialect(datastore.file()) {
            @Override
            public long spaceBytes() {
                return 0;
            }
        };
        store = SqlStore.open(onFullDisk, SqlSettings.DEFAULT, InstantSource.system());
        put("/registry/pods/a", "a3");
        store().close();

        try (K3sDatabase left = K3sDatabase.look(datastore.file())) {
            assertThat(left.texts("PRAGMA page_size")).containsExactly("4096");
        }
    }

    @Test
    void newDatabaseHasTheK3sTableWithOnlyItsUniqueIndex() throws Exception {
        datastore = Datastore.defaultIn(directory.resolve("new"));
        open();
        store().close();

        try (K3sDatabase made = K3sDatabase.look(datastore.file())) {
            assertThat(made.indexes()).containsExactly("kine_name_prev_revision_uindex");
            assertThat(made.rows()).containsExactly("1 compact_rev_key 1 0 0 0 0  -");
            assertThat(made.texts("SELECT name || ' ' || type FROM pragma_table_info('kine')"))
                    .containsExactly(
                            "id INTEGER",
                            "name TEXT",
                            "created INTEGER",
                            "deleted INTEGER",
                            "create_revision INTEGER",
                            "prev_revision INTEGER",
                            "lease INTEGER",
                            "value BLOB",
                            "old_value BLOB");
            assertThat(made.texts("SELECT name FROM pragma_index_list('kine') WHERE \"unique\" ORDER BY name"))
                    .containsExactly("kine_name_prev_revision_uindex");
        }
    }

    @Test
    void k3sOnlyIndexesAreDroppedAndCustomIndexesAreKept() throws Exception {
        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            k3s.run("CREATE INDEX kine_list_query_index ON kine (name, id DESC, deleted)");
            k3s.run("CREATE INDEX \"my index\" ON kine (lease)");
        }
        open();
        put("/registry/pods/a", "a3");
        store().close();

        try (K3sDatabase left = K3sDatabase.look(datastore.file())) {
            assertThat(left.indexes()).containsExactly("kine_name_prev_revision_uindex", "my index");
        }
        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            assertThat(k3s.indexes()).hasSize(K3sDatabase.INDEXES.size() + 1);
        }
    }

    @Test
    void databaseThatK3sHasOpenIsRejected() throws Exception {
        try (K3sDatabase k3s = K3sDatabase.open(datastore.file())) {
            assertThat(k3s.rows()).hasSize(8);

            assertThatThrownBy(this::open)
                    .isInstanceOf(OperatorError.class)
                    .hasMessageContaining("is in use by another process; stop it first");
        }
    }

    @Test
    void k3sCannotWriteWhileThisServerRuns() throws Exception {
        open();
        try (K3sDatabase k3s = K3sDatabase.look(datastore.file())) {
            put("/registry/pods/a", "a3");

            assertThatThrownBy(() -> k3s.row("/registry/pods/d", 1, 0, 0, 0, 0, "d", null))
                    .hasMessageContaining("locked");
        }
    }

    @Test
    void aTransactionWithAKeyThatCannotBeWrittenWritesNothing() {
        open();
        Operation good = new Operation.Put(Key.of("/registry/pods/new"), Bytes.utf8("x"));
        Operation bad = new Operation.Put(Key.of("gap-99"), Bytes.utf8("x"));

        assertThatThrownBy(() -> store().txn(StoreCalls.txn(good, bad))).isInstanceOf(StoreException.Invalid.class);
        assertThat(put("/registry/pods/c", "c1")).isEqualTo(new Revision(9));
        assertThat(get("/registry/pods/new")).isEmpty();
    }

    @Test
    void keysThatTwoOperationsDeleteAreDeletedOnce() throws Exception {
        open();
        Operation all = new Operation.DeleteRange(KeyRange.prefix(Key.of("/registry/pods/")), true);
        Operation one = new Operation.DeleteRange(KeyRange.single(Key.of("/registry/pods/a")), true);
        Operation.Txn nested = new Operation.Txn(List.of(), List.of(one), List.of());

        assertThat(store().txn(StoreCalls.txn(all, one, nested)).revision()).isEqualTo(new Revision(10));
        assertThat(keys("/registry/pods/")).isEmpty();
        Operation.Txn again = new Operation.Txn(
                List.of(), List.of(new Operation.Put(Key.of("/registry/pods/a"), Bytes.utf8("x"))), List.of());
        assertThatThrownBy(() -> store().txn(StoreCalls.txn(again, nested))).isInstanceOf(StoreException.Invalid.class);
        assertThat(put("/registry/pods/a", "a3")).isEqualTo(new Revision(11));
    }

    @Test
    void internalRowsAreNotExposedAsKeys() {
        open();
        assertThat(get("compact_rev_key")).isEmpty();
        for (String key : List.of("compact_rev_key", "gap-99", "17", " 1e5")) {
            assertThatThrownBy(() -> put(key, "x")).isInstanceOf(StoreException.Invalid.class);
        }
        Operation.Range numbers = new Operation.Range(KeyRange.from(Key.of("17")));
        assertThat(store().range(numbers, Consistency.LINEARIZABLE).answer().count())
                .isZero();
    }
}
