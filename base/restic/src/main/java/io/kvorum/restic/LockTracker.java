package io.kvorum.restic;

import io.kvorum.model.EnvironmentFailed;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A repository that records the locks written through it, so that those of a killed restic can be removed. Thread-safe. */
public class LockTracker extends Subtree {
    private static final Logger LOG = LoggerFactory.getLogger(LockTracker.class);
    /** Further locks are not recorded, and expire. */
    private static final int MAX_LOCKS = 100;

    private final Set<String> locks = ConcurrentHashMap.newKeySet();

    protected LockTracker(RepositoryFiles repository) {
        super(repository, "");
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        if (name.startsWith("locks/") && locks.size() < MAX_LOCKS) {
            locks.add(name);
        }
        super.write(name, length, content);
    }

    @Override
    public void delete(String name) throws IOException {
        super.delete(name);
        locks.remove(name);
    }

    protected final boolean isOwnLock(String name) {
        return locks.contains(name);
    }

    protected final void removeOwnLocks() {
        try {
            for (String lock : locks) {
                super.delete(lock);
            }
        } catch (IOException | EnvironmentFailed e) {
            LOG.atDebug().setCause(e).log("failed to remove a restic lock, which will expire");
        }
    }
}
