package io.kvorum.backups.node;

import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.LockTracker;
import io.kvorum.restic.RepositoryFiles;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Pattern;

/** The view of a node on one repository. During a backup it can add files; it can never change or delete a backup. Thread-safe. */
final class NodeAccess extends LockTracker {
    private static final Pattern WRITABLE =
            Pattern.compile("(index|locks|snapshots)/[0-9a-f]{64}|data/([0-9a-f]{2})/\\2[0-9a-f]{62}");

    private volatile boolean mayAppend;

    NodeAccess(RepositoryFiles repository, boolean mayAppend) {
        super(repository);
        this.mayAppend = mayAppend;
    }

    /** Ends the job's writes, and removes the locks that a killed node has left. */
    void revoke() {
        mayAppend = false;
        removeOwnLocks();
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        if (!mayAppend || !WRITABLE.matcher(name).matches()) {
            throw new BackupFailed("a node may not write " + name);
        }
        super.write(name, length, content);
    }

    /** Ignores all but its own locks instead of failing, because restic deletes a file before it repeats its upload. */
    @Override
    public void delete(String name) throws IOException {
        if (mayAppend && isOwnLock(name)) {
            super.delete(name);
        }
    }
}
