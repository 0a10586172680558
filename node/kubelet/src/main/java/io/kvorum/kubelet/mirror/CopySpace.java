package io.kvorum.kubelet.mirror;

import io.kvorum.model.linux.DiskThresholds;
import java.io.IOException;
import java.nio.file.Path;

/** The limits that keep copies from causing disk pressure. Thread-safe. */
record CopySpace(Path directory, DiskThresholds thresholds) {
    private static final long GIB = 1L << 30;

    /** Returns true if the copies must give way, which they do well before the kubelet evicts pods. */
    boolean isTight() {
        return freeBytes() < tightBytes();
    }

    /** @param isForPod true if a pod waits for the image, which may then use the space that the others leave free */
    void require(long bytes, boolean isForPod) throws IOException {
        long capacity = directory.toFile().getTotalSpace();
        long reserve = isForPod ? thresholds.eviction(capacity) : tightBytes() + Math.min(capacity / 50, GIB);
        long free = freeBytes();
        if (bytes > 0 && free - bytes < reserve) {
            throw new IOException("the disk has %d MiB free, but the image needs %d MiB and a reserve of %d MiB"
                    .formatted(free >> 20, Math.ceilDiv(bytes, 1 << 20), reserve >> 20));
        }
    }

    long freeBytes() {
        return directory.toFile().getUsableSpace();
    }

    private long tightBytes() {
        long capacity = directory.toFile().getTotalSpace();
        return thresholds.eviction(capacity) + Math.min(capacity / 20, 2 * GIB);
    }
}
