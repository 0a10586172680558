package io.kvorum.snapshots;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A snapshot file to read: a local file, or a download from S3 that is deleted on close. Not thread-safe. */
public final class FoundSnapshot implements AutoCloseable {
    private final Path file;
    private final String place;
    private final boolean isCopy;

    private FoundSnapshot(Path file, String place, boolean isCopy) {
        this.file = file;
        this.place = place;
        this.isCopy = isCopy;
    }

    public static FoundSnapshot onDisk(Path file) {
        return new FoundSnapshot(file, file.toAbsolutePath().toString(), false);
    }

    /**
     * Downloads a snapshot from S3.
     *
     * @param folder the parent of a new private directory for the copy
     * @throws SnapshotRefused if no snapshot matches, or the download fails
     */
    public static FoundSnapshot inBucket(BucketDownload bucket, String text, Path folder) {
        try {
            Path own = Files.createTempDirectory(folder, "snapshot-");
            try {
                BucketDownload.Copy copy = bucket.fetch(text, own);
                return new FoundSnapshot(copy.file(), copy.location(), true);
            } catch (RuntimeException e) {
                Files.deleteIfExists(own);
                throw e;
            }
        } catch (IOException e) {
            throw new SnapshotRefused("cannot create a copy of the snapshot in %s: %s".formatted(folder, e), e);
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
                throw new SnapshotRefused("cannot delete the copy %s, which contains secrets".formatted(file), e);
            }
        }
    }
}
