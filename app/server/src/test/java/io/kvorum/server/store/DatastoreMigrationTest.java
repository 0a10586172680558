package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.certificates.revocation.RevocationRecord;
import io.kvorum.certificates.revocation.StoredRevocations;
import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.datastore.DatastoreMigration;
import io.kvorum.datastore.MigrationRequest;
import io.kvorum.datastore.RestoreDirectories;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.files.Directories;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import io.kvorum.snapshot.DatabaseContent;
import io.kvorum.snapshot.SnapshotWriter;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class DatastoreMigrationTest {
    /** An address on which etcd's ports are free. */
    private static final String ADDRESS = "127.0.0.62";

    private static final InstantSource CLOCK = InstantSource.system();

    @TempDir
    private Path directory;

    private Path file;
    private List<KeyValue> before;
    private Revision revision;
    private List<String> begin = List.of("--cluster-init");

    @BeforeEach
    void aClusterInSqlite() throws IOException {
        Datastore.Sqlite datastore = Datastore.defaultIn(directory.resolve("server"));
        file = datastore.file();
        Files.createDirectories(file.getParent());
        try (Store store = SqlStore.open(datastore, SqlSettings.DEFAULT, CLOCK)) {
            for (int number = 0; number < 1200; number++) {
                put(store, "/registry/configmaps/default/c" + number, "1");
            }
            put(store, "/registry/configmaps/default/c7", "2");
            var all = store.range(new Operation.Range(KeyRange.all()), Consistency.LINEARIZABLE);
            before = all.answer().items();
            revision = all.revision();
        }
    }

    private static void put(Store store, String key, String value) {
        var put = new Operation.Put(Key.of(key), Bytes.utf8(value));
        store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
    }

    @Test
    void migrationKeepsKeysAndRevisionsAndRenamesTheFile() throws InterruptedException {
        move(() -> {});

        assertThat(file).doesNotExist();
        assertThat(file.resolveSibling("state.db.migrated")).exists();
        try (EmbeddedStore store = embedded()) {
            var after = store.range(new Operation.Range(KeyRange.all()), Consistency.LINEARIZABLE);
            assertThat(after.answer().items()).isEqualTo(before).hasSize(1200);
            assertThat(after.revision()).isEqualTo(revision);
            put(store, "/registry/configmaps/default/c7", "3");
            assertThat(store.revision()).isEqualTo(revision.next());
        }
    }

    @Test
    void onlyAnInterruptedMigrationIsRepeated() throws IOException {
        Path part = directory.resolve("server/db/etcd-restoring/member/state/data");
        Files.createDirectories(part.getParent());
        Files.writeString(part, "half");

        move(() -> {});
        assertThat(file).doesNotExist();

        Files.writeString(file, "another one");
        move(() -> {});
        assertThat(file).hasContent("another one");
    }

    @Test
    void sqliteSnapshotIsRestoredIntoEmbeddedEtcdDespiteACorruptDatabase() throws Exception {
        Path snapshot = directory.resolve("saved.db");
        try (Store store =
                SqlStore.open(Datastore.defaultIn(directory.resolve("server")), SqlSettings.DEFAULT, CLOCK)) {
            put(store, "/registry/configmaps/default/later", "1");
            SnapshotWriter.write(snapshot, new DatabaseContent(store, 0, directory));
            put(store, "/registry/configmaps/default/too-late", "1");
        }
        Files.writeString(file, "damaged since");

        Path journal = Files.createFile(file.resolveSibling("state.db-journal")); // left by an interrupted transaction

        reset("--cluster-reset-restore-path=" + snapshot);

        try (EmbeddedStore store = embedded()) {
            var after = store.range(new Operation.Range(KeyRange.all()), Consistency.LINEARIZABLE);
            assertThat(after.answer().items()).containsAll(before).hasSize(before.size() + 1);
            assertThat(after.revision()).isGreaterThan(revision);
        }
        assertThat(file).doesNotExist();
        assertThat(journal).doesNotExist();
    }

    @Test
    void resetWithoutASnapshotKeepsTheSqliteData() throws InterruptedException {
        reset();

        try (EmbeddedStore store = embedded()) {
            var after = store.range(new Operation.Range(KeyRange.all()), Consistency.LINEARIZABLE);
            assertThat(after.answer().items()).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreRecordsTheRevocationsOfTheReplacedDatastore(boolean isEtcd) {
        Path snapshot = directory.resolve("snapshot");
        try (SqlStore store =
                SqlStore.open(Datastore.defaultIn(directory.resolve("server")), SqlSettings.DEFAULT, CLOCK)) {
            SnapshotWriter.write(snapshot, new DatabaseContent(store, 0, directory));
            put(store, "/kvorum/revoked-nodes/till", "{}");
        }
        if (isEtcd) {
            move(() -> {});
            directories(() -> {}).allowReset();
        }

        reset("--cluster-reset-restore-path=" + snapshot);

        assertThat(new RevocationRecord(directory.resolve("server")).merge(new StoredRevocations()))
                .containsOnlyKeys("till");
    }

    @Test
    void migrationKeepsTheFileOfAnEarlierOne() throws IOException {
        Files.writeString(file.resolveSibling("state.db.migrated"), "earlier");

        move(() -> {});

        try (Stream<Path> files = Files.list(file.resolveSibling(""))) {
            assertThat(files.filter(each -> each.toString().contains(".migrated.old-")))
                    .singleElement()
                    .satisfies(earlier -> assertThat(earlier).hasContent("earlier"));
        }
    }

    /** Resets the cluster, then runs the first steps of the next start. */
    private void reset(String... flags) {
        ServerCertificates.open(directory.resolve("server/tls"), CLOCK);
        begin = Stream.concat(Stream.of("--cluster-reset"), Stream.of(flags)).toList();
        ServerReset.run(config(), CLOCK, note -> {});
        begin = List.of();
        assertThat(SelectedDatastore.of(config().datastoreSettings())).isEmpty();
        move(() -> {});
    }

    @Test
    void portConflictIsDetectedBeforeTheMigrationStarts() throws IOException {
        begin = List.of();
        new MigrationRequest(directory.resolve("server")).order();

        try (var _ = new ServerSocket(2380, 1, InetAddress.getByName(ADDRESS))) {
            assertThatThrownBy(() -> move(() -> {})).hasMessageContaining("port 2380 on " + ADDRESS + " is in use");
        }

        assertThat(SelectedDatastore.of(config().datastoreSettings()).map(SelectedDatastore::name))
                .contains("SQLite");
    }

    /** Simulates the process being killed. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** @return false if the migration finishes in fewer steps */
    private boolean isKilledAtStep(int last) {
        var steps = new AtomicInteger();
        try {
            move(() -> {
                if (steps.incrementAndGet() == last) {
                    throw new Killed();
                }
            });
            return false;
        } catch (Killed killed) {
            return true;
        }
    }

    @Test
    @Tag("thorough")
    void migrationKilledAtAnyStepIsCompletedByTheNextStart() throws Exception {
        killAtEveryStep(() -> {});
    }

    @Test
    void migrationForAJoiningServerSurvivesAKillAtAnyStep() throws Exception {
        begin = List.of();
        killAtEveryStep(() -> new MigrationRequest(directory.resolve("server")).order());
    }

    @Test
    void serverStaysOnSqliteIfARequestedMigrationFails() throws IOException {
        begin = List.of();
        new MigrationRequest(directory.resolve("server")).order();
        Files.writeString(directory.resolve("server/db/etcd-restored"), "a file where the new etcd is to be");

        assertThatThrownBy(() -> move(() -> {})).hasMessageContaining("cannot complete");

        directories(() -> {}).finish(CLOCK.instant()); // the first step of a start
        assertThat(SelectedDatastore.of(config().datastoreSettings()).map(SelectedDatastore::name))
                .contains("SQLite");
        assertThat(directory.resolve("server/db/etcd-restoring")).doesNotExist();
    }

    private void killAtEveryStep(Runnable first) throws Exception {
        Path saved = Files.copy(file, directory.resolve("saved.db"));
        int step = 1;
        first.run();
        while (isKilledAtStep(step)) {
            directories(() -> {}).finish(CLOCK.instant()); // the first step of a start
            assertThat(SelectedDatastore.of(config().datastoreSettings()))
                    .as("step %d", step)
                    .isEmpty();
            move(() -> {});
            assertThat(file).as("step %d", step).doesNotExist();
            try (EmbeddedStore store = embedded()) {
                assertThat(store.range(new Operation.Range(KeyRange.all()), Consistency.LINEARIZABLE)
                                .answer()
                                .items())
                        .as("step %d", step)
                        .isEqualTo(before);
            }
            Directories.delete(directory.resolve("server"));
            Files.createDirectories(file.getParent());
            Files.copy(saved, file);
            first.run();
            step++;
        }
        assertThat(step).isGreaterThan(3);
    }

    private RestoreDirectories directories(Runnable afterStep) {
        return new RestoreDirectories(directory.resolve("server"), directory.resolve("agent"), afterStep);
    }

    private void move(Runnable afterStep) {
        new DatastoreMigration(config().datastoreSettings(), CLOCK, directories(afterStep)).run();
    }

    private EmbeddedStore embedded() throws InterruptedException {
        ServerConfig config = config();
        MemberIdentity member = MemberIdentity.ensure(directory.resolve("server/db/etcd"), "box", null);
        assertThat(StoreOrigin.of(config.serverDirectory(), false)).isEqualTo(StoreOrigin.DISK);
        EmbeddedStore store = EmbeddedStoreStartup.open(
                        config.controlPlane(),
                        ServerCertificates.open(directory.resolve("server/tls"), CLOCK),
                        SubjectAltNames.of(config, member),
                        member,
                        StoreOrigin.DISK,
                        CLOCK)
                .store();
        assertThat(EmbeddedStoreStartup.awaitLeader(store, Duration.ofSeconds(30)))
                .isTrue();
        return store;
    }

    private ServerConfig config() {
        List<String> flags = new ArrayList<>(List.of("--data-dir", directory.toString(), "--node-ip", ADDRESS));
        flags.addAll(begin);
        return ServerConfigReader.read(
                Settings.merge(
                        OptionTable.server(), flags, Map.of(), new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo("box", () -> "127.0.0.1", () -> "0123abcd"));
    }
}
