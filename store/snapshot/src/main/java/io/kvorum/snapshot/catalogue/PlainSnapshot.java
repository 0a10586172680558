package io.kvorum.snapshot.catalogue;

import io.kvorum.model.linux.DiskSpace;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An uncompressed snapshot file: the file itself, or a temporary extraction of its archive that lasts until this is closed. Not
 * thread-safe.
 */
public final class PlainSnapshot implements AutoCloseable {
    private final Path file;
    private final boolean isUnpacked;

    private PlainSnapshot(Path file, boolean isUnpacked) {
        this.file = file;
        this.isUnpacked = isUnpacked;
    }

    /** Unpacks an archive into the directory that contains the archive. */
    public static PlainSnapshot of(Path file) {
        return of(file, file.resolveSibling(""));
    }

    /** Unpacks an archive into the directory. */
    public static PlainSnapshot of(Path file, Path directory) {
        if (!file.getFileName().toString().endsWith(SnapshotName.COMPRESSED)) {
            return new PlainSnapshot(file, false);
        }
        try {
            Path plain = directory.resolve(
                    "." + file.getFileName() + "-" + ProcessHandle.current().pid() + CatalogueDirectory.PART);
            Files.deleteIfExists(plain);
            try {
                ZipArchive.unpack(file, plain, DiskSpace.freeBytes(directory.toAbsolutePath()));
            } catch (RuntimeException e) {
                Files.deleteIfExists(plain);
                throw e;
            }
            return new PlainSnapshot(plain, true);
        } catch (IOException e) {
            throw new SnapshotInaccessible(file, "unpack", e);
        }
    }

    public Path file() {
        return file;
    }

    @Override
    public void close() {
        if (isUnpacked) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw new SnapshotInaccessible(file, "delete the unpacked", e);
            }
        }
    }
}
