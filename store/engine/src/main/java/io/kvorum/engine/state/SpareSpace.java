package io.kvorum.engine.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Computes the disk space that optional work may use without filling the disk or making the kubelet evict pods. Stateless. */
public final class SpareSpace {
    /** The kubelet's default eviction threshold. */
    private static final int RESERVED_PERCENT = 5;
    /** The disk space reserved for writes that arrive while the optional work runs. */
    private static final long RESERVED_BYTES = 256L << 20;

    private SpareSpace() {}

    /** @throws UncheckedIOException if the directory does not exist */
    public static long bytesIn(Path directory) {
        try {
            FileStore disk = Files.getFileStore(directory);
            return Math.max(0, disk.getUsableSpace() - disk.getTotalSpace() / 100 * RESERVED_PERCENT - RESERVED_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot determine the free disk space of " + directory, e);
        }
    }
}
