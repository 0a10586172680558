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
 * @param keptBytes the kept data that would give way to a new copy, with the same keys; null for none
 * @param orphans the directories of the copies that belong to no volume
 * @param kernelWithoutModule the release of the kernel that the node will boot, if that lacks DRBD
 * @param untestedModule the real version of a module that presents itself as DRBD 8.4
 */
public record NodeStorage(
        String problem,
        SortedMap<String, Long> freeBytes,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        SortedMap<String, Long> keptBytes,

        List<String> orphans,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String kernelWithoutModule,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String untestedModule) {
    public static final String ANNOTATION = "kvorum.io/replicated-storage";
    /** The controller sets this annotation while the cluster uses replicated volumes, and changes it with the node's volumes. */
    public static final String CHECKSUM = "kvorum.io/replicated-volumes";

    private static final int MAX_ORPHANS = 5;

    public NodeStorage {
        problem = CopyReport.printable(problem);
        kernelWithoutModule = kernelWithoutModule == null ? null : CopyReport.printable(kernelWithoutModule);
        untestedModule = untestedModule == null ? null : CopyReport.printable(untestedModule);
        freeBytes = new TreeMap<>(freeBytes);
        keptBytes = keptBytes == null ? null : new TreeMap<>(keptBytes);
        orphans = orphans.stream().limit(MAX_ORPHANS).map(CopyReport::printable).toList();
    }

    /** Returns empty if the annotation is missing or malformed. */
    public static Optional<NodeStorage> parse(@Nullable String annotation) {
        return ReplicationJson.read(annotation, NodeStorage.class);
    }

    /** Includes the space of kept data. */
    public long free(String volumeGroup) {
        return bytes(freeBytes, volumeGroup) + kept(volumeGroup);
    }

    public long kept(String volumeGroup) {
        return keptBytes == null ? 0 : bytes(keptBytes, volumeGroup);
    }

    private long bytes(SortedMap<String, Long> sizes, String volumeGroup) {
        return problem.isEmpty()
                ? Math.clamp(Objects.requireNonNullElse(sizes.get(volumeGroup), 0L), 0, Long.MAX_VALUE / 2)
                : 0;
    }
}
