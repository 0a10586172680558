package io.kvorum.backups.storage;

import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One tree of repositories in a target.
 *
 * @param server the server that stores it; empty for a bucket
 * @param problem the reason why it is not writable; empty if it is
 * @param freeBytes the space for volume data; 0 if it is unknown, and negative if other files use the reserve
 * @param share null unless the target is {@code peers} and the server reports it
 */
public record Location(
        String server,
        RepositoryFiles files,
        String problem,
        long freeBytes,
        @Nullable DiskShare share,
        Device device) {
    /** The storage device of a location. */
    public interface Device {
        /** Returns true if the directory of the location's server is on other drives. */
        boolean isApartFrom(String directory) throws IOException;
    }

    static Location ofBucket(RepositoryFiles files) {
        return new Location("", files, "", 0, null, _ -> true);
    }

    Location withProblem(String other) {
        return new Location(server, files, other, freeBytes, share, device);
    }

    public RepositoryFiles repository(String name) {
        return new Subtree(files, name);
    }

    public boolean has(String file) throws IOException {
        return files.size(file).isPresent();
    }
}
