package io.kvorum.datastore;

import io.kvorum.certificates.ServerCaStore;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.secretsencryption.EncryptionFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;

/**
 * Replaces the etcd directory with a restored one. If the process is killed, either the old or the new data remains, and
 * the next start completes the replacement. Used by one thread under the data directory's lock.
 *
 * <pre>
 *  db/etcd                  the current data
 *  db/etcd-restoring        an incomplete restore, which the next start deletes
 *  db/etcd-restored         a complete restore that is not in place yet
 *  db/etcd-old-1770638400   the previous data
 * </pre>
 */
public final class RestoreDirectories {
    /** Files in a restored directory: the cluster's CAs, and the matching token. */
    static final String AUTHORITIES = "authorities.json";

    static final String TOKEN = "token";

    private final Path serverDirectory;
    private final Path agentDirectory;
    private final Path db;
    private final Runnable afterStep;

    public RestoreDirectories(Path serverDirectory, Path agentDirectory) {
        this(serverDirectory, agentDirectory, () -> {});
    }

    /** @param afterStep runs after every change on disk; tests throw from it to simulate a power loss */
    public RestoreDirectories(Path serverDirectory, Path agentDirectory, Runnable afterStep) {
        this.afterStep = afterStep;
        this.serverDirectory = serverDirectory;
        this.agentDirectory = agentDirectory;
        this.db = NodeFile.DB.inServer(serverDirectory);
    }

    Path resetFlag() {
        return db.resolve("reset-flag");
    }

    /** Creates an empty directory for a restore. */
    Path begin() {
        try {
            Path restoring = db.resolve("etcd-restoring");
            Directories.delete(restoring);
            Directories.createPrivate(restoring);
            return restoring;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the restore directory in " + db, e);
        }
    }

    /** Deletes an incomplete restore. */
    void discard() {
        try {
            Directories.delete(db.resolve("etcd-restoring"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the restore directory in " + db, e);
        }
    }

    /** Commits the restore: from now on, the restored data replaces the current data. */
    void complete() {
        try {
            Directories.syncAll(db.resolve("etcd-restoring"));
            Files.move(db.resolve("etcd-restoring"), db.resolve("etcd-restored"), StandardCopyOption.ATOMIC_MOVE);
            Directories.sync(db);
            afterStep.run();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot complete the restore in " + db, e);
        }
    }

    /**
     * Moves a complete restore into place.
     *
     * @return true if there was one
     */
    public boolean finish(Instant now) {
        discard(); // an interrupted copy of the data may take half the disk
        Path restored = db.resolve("etcd-restored");
        if (!Files.isDirectory(restored)) {
            return false;
        }
        try {
            takeAuthorities(restored, now);
            takeToken(restored);
            Path present = db.resolve("etcd");
            if (Files.exists(present)) {
                setAside(present, now);
                Directories.sync(db);
                afterStep.run();
            }
            AtomicFile.write(resetFlag(), "", "rw-------");
            afterStep.run();
            if (Files.exists(present)) {
                copyIntoPlace(restored);
            } else {
                Files.move(restored, present, StandardCopyOption.ATOMIC_MOVE);
            }
            Directories.sync(db);
            afterStep.run();
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move the restored data into " + db, e);
        }
    }

    /** Renames the directory, or empties it if it is a mount point or a link to another disk. */
    private void setAside(Path present, Instant now) throws IOException {
        if (Files.isSymbolicLink(present)) {
            new EtcdDirectory(serverDirectory).setAsideOld(now);
            return;
        }
        try {
            Files.move(present, ServerCaStore.free(db, "etcd-old-", now), StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException mountPoint) {
            new EtcdDirectory(serverDirectory).setAsideOld(now);
        }
    }

    /** The source stays complete until the copy is durable, so that the next start can repeat an interrupted copy. */
    private void copyIntoPlace(Path restored) throws IOException {
        new EtcdDirectory(serverDirectory).copyFrom(restored);
        afterStep.run();
        Files.move(restored, db.resolve("etcd-restoring"), StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(db);
        discard();
    }

    private void takeAuthorities(Path restored, Instant now) throws IOException {
        Path staged = restored.resolve(AUTHORITIES);
        if (!Files.exists(staged)) {
            return;
        }
        byte[] document = Files.readAllBytes(staged);
        ServerCaStore.replace(serverDirectory, agentDirectory, document, now, afterStep);
        new EncryptionFiles(serverDirectory).keepOnlyIfIn(document);
        AtomicFile.delete(staged);
        afterStep.run();
    }

    private void takeToken(Path restored) throws IOException {
        Path staged = restored.resolve(TOKEN);
        Path authority = NodeFile.SERVER_CA.inServer(serverDirectory);
        if (Files.exists(staged) && Files.exists(authority)) {
            String hash = ServerToken.hash(Files.readString(authority));
            var token = new ServerToken(hash, "server", Files.readString(staged).strip());
            ServerTokenFile.write(serverDirectory, token);
            afterStep.run();
            AtomicFile.delete(staged);
            afterStep.run();
        }
    }

    /** Allows another reset, once the server has opened its datastore. */
    public void allowReset() {
        AtomicFile.delete(resetFlag());
    }
}
