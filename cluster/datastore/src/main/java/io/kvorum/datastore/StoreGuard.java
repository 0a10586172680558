package io.kvorum.datastore;

import io.kvorum.certificates.ServerCaStore;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.membership.KnownServersFile;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.nodestate.migration.UnmarkedServer;
import io.kvorum.sql.dialect.SqliteInspection;
import io.kvorum.sql.table.SeenChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a server from taking a lost datastore for a first start. Used under the data directory's lock.
 *
 * <p>The permissions {@link NodeFile#NEW_CLUSTER} and {@link NodeFile#ACCEPT_OLDER_DATA} are deleted once a datastore is open, so they
 * outlast a power loss but do not apply to a later loss.
 */
public final class StoreGuard {
    private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);
    private static final String ETCD = "etcd";
    private static final String ENDPOINT = "endpoint";
    private static final String SQLITE = "sqlite";
    /** Scanning a larger SQLite file would delay each start too long. Its damage is found when a page is read. */
    private static final long MAX_SCANNED_BYTES = 256 << 20;

    private final DatastoreSettings config;
    private final InstantSource clock;
    private final Path server;
    private final NodeRecord servedFile;
    private final NodeRecord newClusterFile;
    private final NodeRecord olderDataFile;
    private final NodeRecord damageFile;
    private final DatastoreMarkerFile endpointMarker;
    private final RecoveryAdvice advice;

    public StoreGuard(DatastoreSettings config, Path snapshotDirectory, InstantSource clock) {
        this.config = config;
        this.clock = clock;
        this.server = config.serverDirectory();
        this.servedFile = NodeRecord.inServer(server, NodeFile.SERVED);
        this.newClusterFile = NodeRecord.inServer(server, NodeFile.NEW_CLUSTER);
        this.olderDataFile = NodeRecord.inServer(server, NodeFile.ACCEPT_OLDER_DATA);
        this.damageFile = NodeRecord.inServer(server, NodeFile.KNOWN_DAMAGE);
        this.endpointMarker = new DatastoreMarkerFile(server);
        this.advice = new RecoveryAdvice(config, snapshotDirectory, newClusterFile.file());
    }

    /** @throws OperatorError if the data directory has the files of K3s's embedded etcd, which must not pass for damaged ones */
    public void rejectK3sEtcd() {
        Path etcd = StoreOrigin.storeDirectory(server);
        if (Files.isRegularFile(etcd.resolve("member/snap/db")) && !isNewClusterAllowed()) {
            throw new OperatorError(
                    ("%s has the files of K3s's embedded etcd, which Kvorum cannot use and has not changed. Start K3s again, and"
                                    + " migrate with a snapshot as in docs/operating/k3s.md")
                            .formatted(etcd));
        }
    }

    public boolean isNewClusterAllowed() {
        return newClusterFile.exists();
    }

    /**
     * Checks the SQLite file that the server is about to open, create or migrate, if there is one.
     *
     * @throws OperatorError if the cluster's data is lost
     */
    public void checkSqlite(NodeHistory history) {
        Path file = SelectedDatastore.expectedFile(config).orElse(null);
        if (file == null || !(history.hasServed() || isNewClusterAllowed())) {
            return;
        }
        Optional<String> problem =
                history instanceof NodeHistory.DataLost lost && lost.datastore() == NodeHistory.Datastore.ETCD
                        ? Optional.of(missingData(lost))
                        : problem(file);
        if (problem.isEmpty()) {
            return;
        }
        if (!isNewClusterAllowed()) {
            throw refusal(problem.get());
        }
        setAside(file, clock.instant());
        leaveCluster();
    }

    /** Handles an open datastore without a cluster, in case {@link #checkSqlite} could not read the file. */
    public void rejectEmptySqlite(SelectedDatastore datastore) {
        if (datastore.file() != null && servedFile.read().orElse("").strip().equals(SQLITE) && !isNewClusterAllowed()) {
            throw refusal(datastore.file() + " holds no cluster");
        }
    }

    private Optional<String> problem(Path file) {
        return switch (SqliteInspection.of(file, isNewClusterAllowed() ? Long.MAX_VALUE : MAX_SCANNED_BYTES)) {
            case SqliteInspection.Lost lost -> Optional.of(lost.problem());
            case SqliteInspection.Intact intact -> {
                if (file.toFile().length() <= MAX_SCANNED_BYTES) {
                    damageFile.delete();
                }
                yield lostChanges(file, intact);
            }
            case SqliteInspection.Inconsistent found -> acceptIfUpgraded(file, found);
            case SqliteInspection.Unknown unknown -> {
                LOG.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("reason", unknown.reason())
                        .log("failed to check the database file");
                yield Optional.empty();
            }
        };
    }

    /** An upgrade must not stop a server over damage that it already ran with, and neither must the restarts after it. */
    private Optional<String> acceptIfUpgraded(Path file, SqliteInspection.Inconsistent found) {
        boolean isUpgrade = UnmarkedServer.isUnmarked(server) || !new StorageVersion(server).isOfThisRelease();
        if (isNewClusterAllowed() || !(isUpgrade || damageFile.exists())) {
            return Optional.of(found.problem());
        }
        Optional<String> lost = lostChanges(file, found.content());
        if (lost.isEmpty()) {
            damageFile.write("");
            LOG.atError()
                    .addKeyValue("reason", found.problem())
                    .log("starting with a damaged but readable database; save a snapshot and restore it");
        }
        return lost;
    }

    /** Detects a damaged WAL by its effect, because SQLite silently ignores everything from the first invalid frame on. */
    private Optional<String> lostChanges(Path file, SqliteInspection.Intact found) {
        long seen = recordedRevision();
        if (found.revision() >= seen || olderDataFile.exists()) {
            return Optional.empty();
        }
        if (!found.hasWal()) {
            // A restored backup. It will have a WAL if this start is interrupted.
            olderDataFile.write("");
            return Optional.empty();
        }
        return Optional.of(
                ("%s-wal is damaged or missing: the database ends at revision %d, but this server has acknowledged revision %d."
                                + " To continue without the later changes, run `%s`")
                        .formatted(file, found.revision(), seen, RecoveryAdvice.touchCommand(olderDataFile.file())));
    }

    private long recordedRevision() {
        Path directory = NodeFile.SERVER_STATE.inServer(server);
        long seen = NodeRecord.inServer(server, NodeFile.NEWEST_CHANGE)
                .read()
                .map(String::strip)
                .flatMap(SeenChange::parse)
                .map(SeenChange::revision)
                .orElse(0L);
        return new LastCommitFile(directory.resolve(LastCommitFile.NAME), clock)
                .read()
                .filter(LastCommitFile.Commit::isOriginal)
                .map(commit -> Math.max(seen, commit.change().revision()))
                .orElse(seen);
    }

    /** Renames the database first, because without its WAL it would pass for a restored backup. */
    static void setAside(Path file, Instant now) {
        Path directory = file.toAbsolutePath().resolveSibling("");
        Path aside = ServerCaStore.free(directory, file.getFileName() + ".old-", now);
        try {
            for (String suffix : List.of("", "-wal", "-shm", "-journal")) {
                if (Files.exists(Path.of(file + suffix))) {
                    Files.move(Path.of(file + suffix), Path.of(aside + suffix), StandardCopyOption.ATOMIC_MOVE);
                    Directories.sync(directory);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename " + file, e);
        }
    }

    /** See {@link EtcdDirectory#setAsideDamaged}. */
    public void setAsideDamagedMember() {
        new EtcdDirectory(server).setAsideDamaged(clock);
    }

    /** Prepares for a new cluster: sets the etcd member aside, and deletes the marker files of the previous datastore. */
    public void leaveCluster() {
        LOG.atWarn().addKeyValue("file", newClusterFile.file()).log("starting a new, empty cluster as requested");
        setAsideOldMember();
        AtomicFile.delete(KnownServersFile.in(server));
        endpointMarker.delete();
    }

    /** See {@link EtcdDirectory#setAsideOld}. */
    public void setAsideOldMember() {
        try {
            new EtcdDirectory(server).setAsideOld(clock.instant());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot set aside the files in " + StoreOrigin.storeDirectory(server), e);
        }
    }

    /** Names the data that is absent if the server has neither a Raft log nor a SQLite file. */
    public String missingData(NodeHistory history) {
        boolean wasSqlite =
                history instanceof NodeHistory.DataLost lost && lost.datastore() == NodeHistory.Datastore.SQLITE;
        return (wasSqlite ? NodeFile.SQLITE : NodeFile.RAFT_LOG).inServer(server) + " is missing or empty";
    }

    /** Returns the error that stops the server, with the commands to recover it. */
    public OperatorError refusal(String problem) {
        return new OperatorError("cannot serve the cluster without its data: %s. %s".formatted(problem, advice()));
    }

    public String advice() {
        return advice.text();
    }

    /**
     * Records that the datastore durably holds a cluster. Call it before serving.
     *
     * @param datastore null for embedded etcd
     */
    public void recordServed(@Nullable SelectedDatastore datastore) {
        if (datastore == null) {
            servedFile.write(ETCD + "\n");
        } else {
            servedFile.write((endpointMarker.exists() ? ENDPOINT : SQLITE) + "\n");
            AtomicFile.delete(KnownServersFile.in(server));
        }
        newClusterFile.delete();
        olderDataFile.delete();
    }
}
