package io.kvorum.snapshots.restore;

import io.kvorum.snapshots.SnapshotOperationFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A snapshot file to read: a local file, or a download from S3 that is deleted on close. Not thread-safe. */
public final class ResolvedSnapshot implements AutoCloseable {
    private final Path file;
    private final String place;
    private final boolean isCopy;

    private ResolvedSnapshot(Path file, String place, boolean isCopy) {
        this.file = file;
        this.place = place;
        this.isCopy = isCopy;
    }

    public static ResolvedSnapshot onDisk(Path file) {
        return new ResolvedSnapshot(file, file.toAbsolutePath().toString(), false);
    }

    /**
     * Downloads a snapshot from S3.
     *
     * @param directory the parent of a new private directory for the copy
     * @throws SnapshotOperationFailed if no snapshot matches, or the download fails
     */
    public static ResolvedSnapshot inBucket(BucketDownload bucket, String text, Path directory) {
        try {
            Path own = Files.createTempDirectory(directory, "snapshot-");
            try {
                BucketDownload.Copy copy = bucket.fetch(text, own);
                return new ResolvedSnapshot(copy.file(), copy.location(), true);
            } catch (RuntimeException e) {
                Files.deleteIfExists(own);
                throw e;
            }
        } catch (IOException e) {
            throw new SnapshotOperationFailed(
                    "cannot create a copy of the snapshot in %s: %s".formatted(directory, e), e);
        }
    }

    public Path file() {
        return file;
    }

    /** Its path or S3 URL. */
    public String place() {
        return place;
    }

    @Override
    public void close() {
        Path directory = file.getParent();
        if (isCopy && directory != null) {
            try {
                Files.deleteIfExists(file);
                Files.deleteIfExists(directory);
            } catch (IOException e) {
                throw new SnapshotOperationFailed(
                        "cannot delete the copy %s, which contains secrets".formatted(file), e);
            }
        }
    }
}
