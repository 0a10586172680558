package io.kvorum.datastore;

import io.kvorum.certificates.ServerAuthorities;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Folders;
import io.kvorum.pki.ServerToken;
import io.kvorum.secretsencryption.EncryptionFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;

/**
 * Puts a restored store in the place of the one that was there. A process that is killed in between leaves the old one or
 * the new one, and a start finishes what was begun. Used by one thread under the data folder's lock.
 *
 * <pre>
 *  db/etcd             the one that counts
 *  db/etcd-restoring   a restore under way; worth nothing, and deleted by the next start
 *  db/etcd-restored    a whole one that has not taken its place yet
 *  db/etcd-old-1770638400   what was there before
 * </pre>
 */
public final class StoreFolders {
    /** In a restored store: the cluster's authorities, and the token that goes with them. */
    static final String AUTHORITIES = "authorities.json";

    static final String TOKEN = "token";

    private final Path serverFolder;
    private final Path agentFolder;
    private final Path db;
    private final Runnable afterStep;

    public StoreFolders(Path serverFolder, Path agentFolder) {
        this(serverFolder, agentFolder, () -> {});
    }

    /** @param afterStep hears of every change on the disk; a failure of it is as good as a power cut there */
    public StoreFolders(Path serverFolder, Path agentFolder, Runnable afterStep) {
        this.afterStep = afterStep;
        this.serverFolder = serverFolder;
        this.agentFolder = agentFolder;
        this.db = serverFolder.resolve("db");
    }

    Path resetFlag() {
        return db.resolve("reset-flag");
    }

    /** An empty folder for a restore. */
    Path begin() {
        try {
            Path restoring = db.resolve("etcd-restoring");
            Folders.delete(restoring);
            Folders.createPrivate(restoring);
            return restoring;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the restore directory in " + db, e);
        }
    }

    /** Ends a restore that nothing came of. */
    void discard() {
        try {
            Folders.delete(db.resolve("etcd-restoring"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the restore directory in " + db, e);
        }
    }

    /** From now on the restored store is the one that will count. */
    void complete() {
        try {
            Folders.syncAll(db.resolve("etcd-restoring"));
            Files.move(db.resolve("etcd-restoring"), db.resolve("etcd-restored"), StandardCopyOption.ATOMIC_MOVE);
            Folders.sync(db);
            afterStep.run();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot complete the restore in " + db, e);
        }
    }

    /**
     * Gives a whole restored store its place, if there is one.
     *
     * @return whether there was
     */
    public boolean finish(Instant now) {
        discard(); // a copy of the data that was cut off may take half the disk
        Path restored = db.resolve("etcd-restored");
        if (!Files.isDirectory(restored)) {
            return false;
        }
        try {
            takeAuthorities(restored, now);
            takeToken(restored);
            Path present = db.resolve("etcd");
            if (Files.exists(present)) {
                Files.move(present, ServerAuthorities.free(db, "etcd-old-", now), StandardCopyOption.ATOMIC_MOVE);
                Folders.sync(db);
                afterStep.run();
            }
            AtomicFile.write(resetFlag(), "", "rw-------");
            afterStep.run();
            Files.move(restored, present, StandardCopyOption.ATOMIC_MOVE);
            Folders.sync(db);
            afterStep.run();
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move the restored data into " + db, e);
        }
    }

    private void takeAuthorities(Path restored, Instant now) throws IOException {
        Path staged = restored.resolve(AUTHORITIES);
        if (!Files.exists(staged)) {
            return;
        }
        byte[] document = Files.readAllBytes(staged);
        ServerAuthorities.replace(serverFolder, agentFolder, document, now, afterStep);
        new EncryptionFiles(serverFolder).keepOnlyIfIn(document);
        Files.delete(staged);
        afterStep.run();
    }

    private void takeToken(Path restored) throws IOException {
        Path staged = restored.resolve(TOKEN);
        Path authority = serverFolder.resolve("tls/server-ca.crt");
        if (Files.exists(staged) && Files.exists(authority)) {
            String hash = ServerToken.hash(Files.readString(authority));
            var token = new ServerToken(hash, "server", Files.readString(staged).strip());
            AtomicFile.write(serverFolder.resolve("token"), token.secureForm() + "\n", "rw-------");
            afterStep.run();
            Files.delete(staged);
            afterStep.run();
        }
    }

    /** A server that serves may be reset again. */
    public void allowReset() {
        try {
            Files.deleteIfExists(resetFlag());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + resetFlag(), e);
        }
    }
}
