package io.kvorum.drbd;

import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.util.List;
import java.util.TreeMap;

/** Builds volumes for tests. */
final class Volumes {
    private Volumes() {}

    /** @param node one hexadecimal digit */
    static Copy copy(String node, Copy.State state) {
        return new Copy(node.repeat(16), node, state, false);
    }

    static VolumeRecord record(long epoch, Copy... copies) {
        return new VolumeRecord(epoch, List.of(copies), List.of(), true, List.of());
    }

    static ReplicatedVolume of(VolumeRecord record, long verification, boolean isDeleting) {
        var spec = new VolumeSpec(
                new VolumeSpec.Storage(17_000, "", 1), 1, VolumeSpec.Placement.NONE, verification, "", isDeleting);
        return new ReplicatedVolume("pvc-1", record, spec, new ReplicatedVolume.Reports(new TreeMap<>()), false);
    }
}
