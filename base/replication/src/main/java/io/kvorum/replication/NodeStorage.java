package io.kvorum.replication;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's ability to store copies, from its annotation.
 *
 * @param problem why it cannot store any; empty if it can
 * @param freeBytes by LVM volume group, and under the empty name for files
 * @param orphans the directories of the copies that belong to no volume
 * @param kernelWithoutModule the release of the kernel that the node will boot, if that lacks DRBD
 */
public record NodeStorage(
        String problem,
        SortedMap<String, Long> freeBytes,
        List<String> orphans,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String kernelWithoutModule) {
    public static final String ANNOTATION = "kvorum.io/replicated-storage";
    /** The controller sets this annotation while the cluster uses replicated volumes, and changes it with the node's volumes. */
    public static final String CHECKSUM = "kvorum.io/replicated-volumes";

    private static final int MAX_ORPHANS = 5;

    public NodeStorage {
        problem = CopyReport.printable(problem);
        kernelWithoutModule = kernelWithoutModule == null ? null : CopyReport.printable(kernelWithoutModule);
        freeBytes = new TreeMap<>(freeBytes);
        orphans = orphans.stream().limit(MAX_ORPHANS).map(CopyReport::printable).toList();
    }

    /** Returns empty if the annotation is missing or malformed. */
    public static Optional<NodeStorage> parse(@Nullable String annotation) {
        return ReplicationJson.read(annotation, NodeStorage.class);
    }

    public long free(String volumeGroup) {
        return problem.isEmpty() ? Math.max(0, Objects.requireNonNullElse(freeBytes.get(volumeGroup), 0L)) : 0;
    }
}
