package io.kvorum.backups.repository;

import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/**
 * The destination of one {@code restic copy}. It hides the existing snapshots, so that restic always writes a new one, and records the ID
 * of that one, which restic does not print. Thread-safe.
 */
public final class SnapshotCopy extends Subtree {
    private static final String SNAPSHOTS = "snapshots";

    private volatile String written = "";

    private SnapshotCopy(RepositoryFiles files) {
        super(files, "");
    }

    /**
     * Transfers the data that the destination lacks, which restic verifies, and returns the ID of the snapshot there; empty if the
     * source's snapshot is unreadable.
     *
     * @param check ends the copy by throwing
     */
    public static Optional<String> run(Restic source, String snapshot, Restic destination, Runnable check)
            throws IOException, InterruptedException {
        var files = new SnapshotCopy(destination.files());
        // The option applies only to the source.
        destination
                .withFiles(files)
                .command("copy", snapshot, "--no-lock")
                .from(source)
                .checking(check)
                .run();
        return Optional.of(files.written).filter(id -> !id.isEmpty());
    }

    @Override
    public List<RepositoryFiles.Entry> list(String directory) throws IOException {
        return directory.equals(SNAPSHOTS) ? List.of() : super.list(directory);
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        super.write(name, length, content);
        if (name.startsWith(SNAPSHOTS + "/")) {
            written = name.substring(SNAPSHOTS.length() + 1);
        }
    }
}
