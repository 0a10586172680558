package io.kvorum.kubelet.csi;

import java.util.Optional;

/** The byte and inode usage of a volume, where known. */
public record VolumeStatistics(Optional<Usage> bytes, Optional<Usage> files) {
    /**
     * The usage of bytes or inodes.
     *
     * @param available to unprivileged users
     */
    public record Usage(long total, long used, long available) {}
}
