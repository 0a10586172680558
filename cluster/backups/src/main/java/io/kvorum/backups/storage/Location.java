package io.kvorum.backups.storage;

import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Subtree;
import java.io.IOException;

/**
 * One tree of repositories in a target.
 *
 * @param server the server that stores it; empty for a bucket
 * @param problem the reason why it is not writable; empty if it is
 * @param freeBytes the space for volume data; 0 if it is unknown
 */
public record Location(String server, RepositoryFiles files, String problem, long freeBytes) {
    public RepositoryFiles repository(String name) {
        return new Subtree(files, name);
    }

    public boolean has(String file) throws IOException {
        return files.size(file).isPresent();
    }
}
