package io.kvorum.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.files.FileDamage;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.OperatorError;
import io.kvorum.mvcc.Operation;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.sql.SqlSettings;
import io.kvorum.sql.SqlStore;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.DatastoreFlags;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreGuardTest {
    private Path server;
    private Path database;
    private Path wal;
    private DatastoreSettings settings;
    private StoreGuard guard;
    private InstantSource serverClock = InstantSource.system();

    @BeforeEach
    void configure(@TempDir Path directory) {
        server = directory.resolve("data dir/server");
        database = server.resolve("db/state.db");
        wal = server.resolve("db/state.db-wal");
        settings = new DatastoreSettings(
                server,
                directory.resolve("agent"),
                "h1",
                new InetSocketAddress("127.0.0.1", 2380),
                new DatastoreFlags("", "", "", ""),
                false,
                false,
                null,
                OptionalLong::empty);
        guard = new StoreGuard(settings, server.resolve("db/snapshots"), InstantSource.fixed(Instant.ofEpochSecond(7)));
    }

    @Test
    void customCasAreAFirstStartButAServingCertificateIsNot() {
        write("tls/server-ca.crt", "custom");
        checkSqlite();

        write("tls/serving-kube-apiserver.crt", "issued by an earlier release");
        assertRefused(database + " is missing");
        assertThat(server.resolve("db")).doesNotExist();
    }

    @Test
    void damagedDatabaseIsRefusedAndUnchanged() throws IOException {
        serve("/bootstrap/a");
        checkSqlite();
        byte[] intact = Files.readAllBytes(database);
        byte[] half = Arrays.copyOf(intact, intact.length / 2);

        for (byte[] damaged : List.of(new byte[0], half, Arrays.copyOf(half, intact.length), new byte[intact.length])) {
            Files.write(database, damaged);
            assertRefused(database.toString());
        }
    }

    @Test
    void databaseWithoutAClusterIsRefused() {
        serve("/other");

        assertRefused("holds no cluster");
    }

    @Test
    void damagedWalIsRefusedUntilTheLossIsAccepted() throws IOException {
        byte[] frames = killWhileServing();
        checkSqlite();

        Files.write(wal, new byte[frames.length]);
        assertRefused(wal + " is damaged: its header");
        frames[100] ^= 1;
        Files.write(wal, frames);
        assertRefused("accept-older-data");

        write("accept-older-data", "");
        checkSqlite();
    }

    @Test
    void restoredBackupIsAcceptedEvenAfterAnInterruptedStart() throws IOException {
        killWhileServing();
        Files.delete(wal);
        Files.deleteIfExists(server.resolve("db/state.db-shm"));
        checkSqlite();

        write("db/state.db-shm", "");
        checkSqlite();

        guard.recordServed(SelectedDatastore.of(settings).orElseThrow());
        assertRefused("accept-older-data");
    }

    @Test
    void lossOfTheLastCommitIsRefusedAndItsRevisionIsNotReused() throws IOException {
        long acknowledged = killBeforeThePeriodicRecord();
        checkSqlite();

        byte[] frames = Files.readAllBytes(wal);
        Files.write(wal, Arrays.copyOf(frames, frames.length / 2));
        assertRefused("acknowledged revision " + acknowledged);
        Files.delete(wal);
        assertRefused("acknowledged revision " + acknowledged);

        write("accept-older-data", "");
        checkSqlite();
        try (SqlStore store = open();
                LastSeenChangeFile record = lastSeenChange(store)) {
            record.confirm();
            assertThat(store.status().revision().value()).isGreaterThan(acknowledged);
        }
        assertThat(lastCommit()).doesNotExist();
    }

    @Test
    void liveCopyWithAnOlderWalIsAccepted() throws IOException {
        killBeforeThePeriodicRecord();
        Files.write(wal, Arrays.copyOf(Files.readAllBytes(wal), 100));
        assertRefused("accept-older-data");

        Path original = Files.move(lastCommit(), server.resolve("original"));
        Files.copy(original, lastCommit(), StandardCopyOption.COPY_ATTRIBUTES);
        checkSqlite();
    }

    @Test
    void liveCopyRestoredInPlaceIsAccepted() throws IOException {
        serverClock = InstantSource.offset(InstantSource.system(), Duration.ofMinutes(-2));
        killBeforeThePeriodicRecord();
        Files.write(wal, Arrays.copyOf(Files.readAllBytes(wal), 100));
        Files.write(lastCommit(), Files.readAllBytes(lastCommit()));

        assertThatCode(this::checkSqlite).doesNotThrowAnyException();
    }

    @Test
    void liveCopyRestoredInPlaceWithItsTimestampsIsAccepted() throws IOException {
        killBeforeThePeriodicRecord();
        Files.write(wal, Arrays.copyOf(Files.readAllBytes(wal), 100));
        Files.setLastModifiedTime(
                lastCommit(), FileTime.from(serverClock.instant().minusSeconds(1)));

        assertThatCode(this::checkSqlite).doesNotThrowAnyException();
    }

    @Test
    void backupRestoredAfterACrashIsAccepted() throws IOException {
        killBeforeThePeriodicRecord();
        Files.delete(wal);

        checkSqlite();

        assertThat(server.resolve("accept-older-data")).exists();
    }

    @Test
    void failureToRecordTheLastCommitFailsNoWrite() {
        write("db/server/last-commit/obstacle", "");
        try (SqlStore store = open();
                LastSeenChangeFile _ = lastSeenChange(store).start()) {
            put(store, "/registry/a");
            assertThat(store.lastSeen()).isPresent();
        }
    }

    @Test
    void readableDamageIsAcceptedFromAnUpgradeUntilItIsRepaired() throws IOException {
        serve("/bootstrap/a");
        new StorageVersion(server).write();
        byte[] intact = Files.readAllBytes(database);
        byte[] damaged = intact.clone();
        damaged[39]++; // the number of free pages
        Files.write(database, damaged);
        assertRefused("is damaged");

        write("db/version", "3 v1.0.0");
        checkSqlite();
        serve("/registry/b");
        new StorageVersion(server).write();
        checkSqlite();
        assertThat(server.resolve("known-damage")).exists();

        Files.write(database, intact);
        checkSqlite();
        Files.write(database, damaged);
        assertRefused("is damaged");
    }

    @Test
    void newClusterFileReplacesOnlyLostDataAndOnlyOnce() throws IOException {
        serve("/bootstrap/a");
        write("new-cluster", "");
        checkSqlite();
        assertThat(database).isNotEmptyFile();

        write("db/state.db", "damaged");
        checkSqlite();
        checkSqlite(); // after a power loss
        assertThat(server.resolve("db/state.db.old-7")).hasContent("damaged");

        serve("/bootstrap/b");
        Directories.delete(server.resolve("db"));
        assertRefused(database + " is missing");
    }

    @Test
    void lostEtcdIsNotReplacedBySqliteUntilItsMarkerIsDeleted() throws IOException {
        write("tls/serving-kube-apiserver.crt", "issued");
        write("cluster", "00000000000000aa\n\n");
        guard.recordServed(null);
        assertRefused("db/etcd/member/wal is missing");

        Files.delete(server.resolve("cluster"));
        checkSqlite();
    }

    @Test
    void deletingTheEndpointMarkerAllowsANewClusterButUnmountingItDoesNot() throws IOException {
        SelectedDatastore datastore = SelectedDatastore.of(settings).orElseThrow();
        write("db/server/datastore", "PostgreSQL");
        guard.recordServed(datastore);

        Files.delete(server.resolve("db/server/datastore"));
        checkSqlite();

        Directories.delete(server.resolve("db"));
        assertRefused("is missing");
    }

    private void checkSqlite() {
        guard.checkSqlite(NodeHistory.ofServer(server.getParent(), SelectedDatastore.expectedFile(settings)));
    }

    private void assertRefused(String problem) {
        byte[] content = FileDamage.read(database);
        byte[] frames = FileDamage.read(wal);
        assertThatThrownBy(this::checkSqlite)
                .isInstanceOf(OperatorError.class)
                .hasMessageContainingAll(
                        problem, "--cluster-reset-restore-path=", "touch '" + server + "/new-cluster'");
        assertThat(FileDamage.read(database)).isEqualTo(content);
        assertThat(FileDamage.read(wal)).isEqualTo(frames);
    }

    private void serve(String key) {
        try (SqlStore store = open()) {
            put(store, key);
        }
        guard.recordServed(SelectedDatastore.of(settings).orElseThrow());
    }

    /** Leaves the files as a killed server does, and returns the WAL. */
    private byte[] killWhileServing() throws IOException {
        serve("/bootstrap/a");
        byte[] content = Files.readAllBytes(database);
        byte[] frames;
        try (SqlStore store = open()) {
            put(store, "/registry/b");
            write("db/server/newest-change", store.lastSeen().orElseThrow().toString());
            frames = Files.readAllBytes(wal);
        }
        Files.write(database, content);
        Files.write(wal, frames);
        return frames;
    }

    /** Returns the last acknowledged revision. */
    private long killBeforeThePeriodicRecord() throws IOException {
        serve("/bootstrap/a");
        byte[] content = Files.readAllBytes(database);
        byte[] frames;
        long revision;
        Path kept = server.resolve("kept");
        try (SqlStore store = open();
                LastSeenChangeFile _ = lastSeenChange(store).start()) {
            for (int i = 0; i < 5; i++) {
                put(store, "/registry/" + i);
            }
            revision = store.status().revision().value();
            frames = Files.readAllBytes(wal);
            Files.move(lastCommit(), kept);
        }
        Files.move(kept, lastCommit());
        // Renaming has changed the ctime alone, as restoring a copy does.
        Files.write(lastCommit(), Files.readAllBytes(lastCommit()));
        Files.delete(server.resolve("db/server/newest-change"));
        Files.write(database, content);
        Files.write(wal, frames);
        return revision;
    }

    private Path lastCommit() {
        return server.resolve("db/server/last-commit");
    }

    private LastSeenChangeFile lastSeenChange(SqlStore store) {
        return new LastSeenChangeFile(server.resolve("db/server/newest-change"), store, serverClock);
    }

    private SqlStore open() {
        return SqlStore.open(Datastore.defaultIn(server), SqlSettings.DEFAULT, InstantSource.system());
    }

    private static void put(SqlStore store, String key) {
        store.txn(
                new Operation.Txn(List.of(), List.of(new Operation.Put(Key.of(key), Bytes.utf8("value"))), List.of()));
    }

    private void write(String name, String text) {
        AtomicFile.write(server.resolve(name), text, "rw-------");
    }
}
