package io.kvorum.datastore;

import io.kvorum.files.AtomicFile;
import io.kvorum.jraft.storage.RestoredLog;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.raft.Member;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.snapshot.catalogue.PlainSnapshot;
import io.kvorum.snapshot.restore.RevisionJump;
import io.kvorum.snapshot.restore.SnapshotRestore;
import io.kvorum.snapshots.SnapshotSettings;
import io.kvorum.snapshots.restore.BucketDownload;
import io.kvorum.snapshots.restore.LocalSnapshots;
import io.kvorum.snapshots.restore.RestoreReport;
import io.kvorum.snapshots.restore.ServerPassword;
import io.kvorum.snapshots.restore.SnapshotBootstrapData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code server --cluster-reset}: makes this server the only member of a new cluster, with its existing data or with a snapshot's.
 * Changes nothing until the snapshot and the token are verified. Not thread-safe.
 */
public final class ClusterReset {
    /** The message after a successful reset. It has K3s's wording, which scripts match. */
    private static final String DONE =
            "Managed etcd cluster membership has been reset, restart without --cluster-reset flag now. "
                    + "Backup and delete ${datadir}/server/db on each peer etcd server and rejoin the nodes";

    /**
     * The data that the new cluster starts with.
     *
     * @param snapshot the snapshot to restore: a file, name, name prefix or date; null to keep the server's data
     * @param resetMembership makes this server the only member of the existing embedded etcd, and prepares a {@link ResetCopy}
     */
    public record Request(
            @Nullable String snapshot, SnapshotSettings snapshots, Runnable resetMembership, QuorumCheck quorum) {}

    /** Keeps a reset from superseding a cluster that works. */
    public interface QuorumCheck {
        /**
         * @param token has the hash of the cluster's CA
         * @param addresses of its servers, besides those that this host knows
         * @throws OperatorError if that cluster has a quorum
         */
        void requireNone(ServerToken token, List<String> addresses);
    }

    private final DatastoreSettings config;
    private final Request request;
    private final InstantSource clock;
    private final Consumer<String> notes;
    private final RestoreDirectories directories;

    private ClusterReset(DatastoreSettings config, Request request, InstantSource clock, Consumer<String> notes) {
        this.config = config;
        this.request = request;
        this.clock = clock;
        this.notes = notes;
        this.directories = new RestoreDirectories(config.serverDirectory(), config.agentDirectory());
    }

    /**
     * Resets the cluster. The caller holds the lock of the data directory.
     *
     * @param notes receives progress messages
     * @return the final message for the user
     * @throws OperatorError if the reset fails; the old data is unchanged
     */
    public static String run(DatastoreSettings config, Request request, InstantSource clock, Consumer<String> notes) {
        try {
            new ClusterReset(config, request, clock, notes).run();
            return DONE;
        } catch (SnapshotDamaged | SnapshotInaccessible e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new UncheckedIOException("cluster reset failed", e);
        }
    }

    private void run() throws IOException {
        if (directories.finish(clock.instant())) {
            notes.accept("completed an interrupted restore; to start a new restore, run this command again");
            return;
        }
        if (Files.exists(directories.resetFlag())) {
            throw new OperatorError(
                    ("the cluster has already been reset: start the server without --cluster-reset, or delete %s to "
                                    + "reset it again")
                            .formatted(directories.resetFlag()));
        }
        ownToken().ifPresent(token -> request.quorum().requireNone(token, List.of()));
        String wanted = request.snapshot();
        var storageVersion = new StorageVersion(config.serverDirectory());
        if (wanted == null) {
            storageVersion.rejectNewer();
            notes.accept(
                    "keeping this server's data; a snapshot is restored only if --cluster-reset-restore-path names one");
            if (SelectedDatastore.presentFile(config).isPresent()) {
                notes.accept("migrating the cluster from SQLite to embedded etcd with this server as the only member");
                new MigrationRequest(config.serverDirectory()).order();
                new DatastoreMigration(config, clock, directories).run();
            } else {
                rejectWithoutMembers();
                request.resetMembership().run();
                directories.finish(clock.instant());
            }
            AtomicFile.write(directories.resetFlag(), "", "rw-------");
        } else {
            restore(found(wanted));
            storageVersion.write();
        }
    }

    /** A restore must also work if the file is damaged. */
    private Optional<ServerToken> ownToken() {
        try {
            return ServerTokenFile.read(config.serverDirectory()).filter(token -> token.caHash() != null);
        } catch (PkiException _) {
            return Optional.empty();
        }
    }

    private void rejectWithoutMembers() {
        // An empty data directory selects SQLite, but has nothing to reset yet.
        SelectedDatastore.of(config)
                .filter(datastore -> datastore.file() == null)
                .ifPresent(datastore -> {
                    throw new OperatorError(
                            "this server stores its data in %s, which has no membership to reset; start it without --cluster-reset"
                                    .formatted(datastore.name()));
                });
    }

    /**
     * Returns the file of the requested snapshot. If S3 is configured, a name refers to a snapshot in S3, unless the name is the path of
     * a local file.
     */
    private Path found(String wanted) {
        Path directory = request.snapshots().directory();
        boolean isInBucket = BucketDownload.isAddress(wanted)
                || (request.snapshots().isForS3() && !Files.isRegularFile(Path.of(wanted)));
        return isInBucket
                ? new BucketDownload(request.snapshots().s3(), notes)
                        .fetch(wanted, directory)
                        .file()
                : new LocalSnapshots(directory, notes).find(wanted);
    }

    private void restore(Path file) throws IOException {
        try (PlainSnapshot plain = PlainSnapshot.of(file)) {
            notes.accept("verifying %s".formatted(file));
            Inspection seen = Inspection.of(plain.file());
            notes.accept("the snapshot contains revision %d with %d objects and %d nodes"
                    .formatted(
                            seen.status().revision().value(),
                            seen.objectCount(),
                            seen.nodes().size()));
            Optional<String> password = ServerPassword.fitting(seen, config.serverDirectory(), config.token());
            Optional<String> authorities = authorities(seen, password);
            authorities
                    .flatMap(document -> password.map(text ->
                            new ServerToken(new SnapshotBootstrapData.Opened(document).caHash(), "server", text)))
                    .ifPresent(token ->
                            request.quorum().requireNone(token, RestoreReport.serverAddressesIn(plain.file())));
            new ReplacedRevocations(config, clock).keep(request.snapshots().directory());
            Path restoring = directories.begin();
            authorities.ifPresent(
                    text -> AtomicFile.write(restoring.resolve(RestoreDirectories.AUTHORITIES), text, "rw-------"));
            password.ifPresent(
                    text -> AtomicFile.write(restoring.resolve(RestoreDirectories.TOKEN), text, "rw-------"));
            write(plain.file(), restoring);
            SelectedDatastore.presentFile(config)
                    .ifPresent(replaced -> DatastoreMigration.replace(replaced, restoring, clock.instant()));
        }
        directories.complete();
        directories.finish(clock.instant());
    }

    private void write(Path snapshot, Path restoring) {
        Path replaced = StoreOrigin.storeDirectory(config.serverDirectory()).resolve("member/state");
        var jump = RevisionJump.replacing(replaced, clock.instant());
        Revision reached = SnapshotRestore.into(restoring.resolve("member/state"), snapshot, jump);
        MemberIdentity member = makeMember(config, restoring);
        notes.accept(
                "restored; the new cluster %016x starts at revision %d".formatted(member.clusterId(), reached.value()));
    }

    /** Adds the identity and Raft log of a new single-member cluster to a directory that already contains the state. */
    static MemberIdentity makeMember(DatastoreSettings config, Path restoring) {
        MemberIdentity member = MemberIdentity.ensure(restoring, config.nodeName(), null);
        RestoredLog.create(
                restoring.resolve("member/wal"),
                new Member(member.id(), config.peer(), false),
                SnapshotRestore.LOG_BEGIN);
        StoreOrigin.markVoted(restoring);
        return member;
    }

    /**
     * Returns the CAs in the snapshot; empty if it has none and this host's are used.
     *
     * @throws OperatorError if they are encrypted with another token, or if neither the snapshot nor this host has CAs
     */
    private Optional<String> authorities(Inspection seen, Optional<String> password) {
        Path present = config.serverDirectory().resolve("tls/server-ca.key");
        return switch (SnapshotBootstrapData.open(seen, password)) {
            case SnapshotBootstrapData.Opened opened -> Optional.of(opened.document());
            case SnapshotBootstrapData.Absent _ -> {
                if (!Files.exists(present)) {
                    throw new OperatorError(
                            "neither the snapshot nor this host has the cluster's CA certificates and keys; restore the "
                                    + "snapshot on a server of the original cluster");
                }
                yield Optional.empty();
            }
            case SnapshotBootstrapData.Closed _ ->
                throw new OperatorError(
                        "the CAs in the snapshot are encrypted with the cluster token; pass it with --token or K3S_TOKEN");
            case SnapshotBootstrapData.Unfit unfit ->
                throw new OperatorError(
                        ("the token does not match this snapshot, which was taken with a different token (%s, not %s); "
                                        + "pass the original token with --token")
                                .formatted(String.join(", ", unfit.present()), unfit.tried()));
        };
    }
}
