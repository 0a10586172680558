package io.kvorum.kubelet.csi;

import java.util.Optional;

/** How full a volume is, as far as anybody tells. */
public record VolumeStatistics(Optional<Usage> bytes, Optional<Usage> files) {
    /** @param available to who is not root */
    public record Usage(long total, long used, long available) {}
}
