package io.kvorum.kubelet.server.metrics;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.kubelet.csi.VolumeStatistics;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The statistics of a pod's claim volumes in {@code /stats/summary}. Pure. */
final class VolumeSummary {
    private VolumeSummary() {}

    /** @param known the volume statistics, keyed by claim */
    static ArrayNode of(Pod pod, SortedMap<ObjectKey, VolumeStatistics> known, Instant now) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (Volume volume : pod.getSpec().getVolumes()) {
            Optional<ObjectKey> claim = PodClaims.of(pod, volume);
            @Nullable VolumeStatistics statistics = claim.isEmpty() ? null : known.get(claim.get());
            if (statistics != null) {
                ObjectNode entry = list.addObject().put("time", now.toString());
                statistics
                        .bytes()
                        .ifPresent(bytes -> entry.put("availableBytes", bytes.available())
                                .put("capacityBytes", bytes.total())
                                .put("usedBytes", bytes.used()));
                statistics
                        .files()
                        .ifPresent(files -> entry.put("inodesFree", files.available())
                                .put("inodes", files.total())
                                .put("inodesUsed", files.used()));
                entry.put("name", volume.getName())
                        .putObject("pvcRef")
                        .put("name", claim.get().name())
                        .put("namespace", claim.get().namespace());
            }
        }
        return list;
    }
}
