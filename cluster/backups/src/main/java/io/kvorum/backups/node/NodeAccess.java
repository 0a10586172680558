package io.kvorum.backups.node;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The view of a node on one repository. During a backup it can add files; it can never change or delete a backup. Thread-safe. */
final class NodeAccess extends Subtree {
    private static final Pattern WRITABLE =
            Pattern.compile("(index|locks|snapshots)/[0-9a-f]{64}|data/([0-9a-f]{2})/\\2[0-9a-f]{62}");

    private static final Logger LOG = LoggerFactory.getLogger(NodeAccess.class);
    private static final int MAX_LOCKS = 100;

    private final Set<String> locks = ConcurrentHashMap.newKeySet();
    private volatile boolean mayAppend;

    NodeAccess(RepositoryFiles repository, boolean mayAppend) {
        super(repository, "");
        this.mayAppend = mayAppend;
    }

    /** Ends the job's writes, and removes the locks that a killed node has left. */
    void revoke() {
        mayAppend = false;
        try {
            for (String lock : locks) {
                super.delete(lock);
            }
        } catch (IOException | EnvironmentFailed e) {
            LOG.atDebug().setCause(e).log("failed to remove a restic lock, which will expire");
        }
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        if (!mayAppend || !WRITABLE.matcher(name).matches()) {
            throw new BackupFailed("a node may not write " + name);
        }
        if (name.startsWith("locks/") && locks.size() < MAX_LOCKS) {
            locks.add(name);
        }
        super.write(name, length, content);
    }

    /** Ignores all but its own locks instead of failing, because restic deletes a file before it repeats its upload. */
    @Override
    public void delete(String name) throws IOException {
        if (mayAppend && locks.contains(name)) {
            super.delete(name);
            locks.remove(name);
        }
    }
}
