package io.kvorum.kubelet.volume;

import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.replication.VolumePaths;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** Waits until this node has mounted a replicated volume; see {@link VolumePaths}. Stateless. */
final class ReplicatedMounts {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private ReplicatedMounts() {}

    /** Returns at once for the path of any other volume. */
    static void await(Path data, Duration timeout) throws IOException {
        if (!data.startsWith(VolumePaths.LINKS)) {
            return;
        }
        Path link = Objects.requireNonNull(data.getParent());
        long start = System.nanoTime();
        for (Path target = target(link); !target.isAbsolute(); target = target(link)) {
            if (System.nanoTime() - start >= timeout.toNanos()) {
                throw new SetupFailed("FailedMount", "replicated volume %s %s".formatted(link.getFileName(), target))
                        .withMissingDirectory(data);
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for a replicated volume");
            }
        }
        rejectLink(data);
    }

    /** The node of the other copy can write the file system while this one does not use it. Pods cannot replace the directory. */
    static void rejectLink(Path data) {
        if (Files.isSymbolicLink(data)) {
            throw new SetupFailed(
                    "FailedMount",
                    "%s is a symbolic link instead of a directory; another node has changed the volume, so restore it from a backup"
                            .formatted(data));
        }
    }

    private static Path target(Path link) throws IOException {
        try {
            return Files.readSymbolicLink(link);
        } catch (NoSuchFileException _) {
            return Path.of("has no running copy on this node; see k3s volume list");
        }
    }
}
