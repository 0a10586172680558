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
     * @param folder the parent of a new private directory for the copy
     * @throws SnapshotOperationFailed if no snapshot matches, or the download fails
     */
    public static ResolvedSnapshot inBucket(BucketDownload bucket, String text, Path folder) {
        try {
            Path own = Files.createTempDirectory(folder, "snapshot-");
            try {
                BucketDownload.Copy copy = bucket.fetch(text, own);
                return new ResolvedSnapshot(copy.file(), copy.location(), true);
            } catch (RuntimeException e) {
                Files.deleteIfExists(own);
                throw e;
            }
        } catch (IOException e) {
            throw new SnapshotOperationFailed("cannot create a copy of the snapshot in %s: %s".formatted(folder, e), e);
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
        Path folder = file.getParent();
        if (isCopy && folder != null) {
            try {
                Files.deleteIfExists(file);
                Files.deleteIfExists(folder);
            } catch (IOException e) {
                throw new SnapshotOperationFailed(
                        "cannot delete the copy %s, which contains secrets".formatted(file), e);
            }
        }
    }
}
