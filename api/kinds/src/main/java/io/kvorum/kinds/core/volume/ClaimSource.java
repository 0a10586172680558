package io.kvorum.kinds.core.volume;

import io.kvorum.apimachinery.tree.Tree;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Keeps the {@code dataSource} and {@code dataSourceRef} of a claim consistent, because clients read either. */
final class ClaimSource {
    private static final String OLD = "dataSource";
    private static final String NEW = "dataSourceRef";
    private static final String CLAIM = "PersistentVolumeClaim";
    private static final Set<String> OF_OLD = Set.of("/" + CLAIM, "snapshot.storage.k8s.io/VolumeSnapshot");

    private ClaimSource() {}

    /**
     * Copies whichever of {@code dataSource} and {@code dataSourceRef} is set to the other field. A source that {@code dataSource} does
     * not support is dropped, as documented.
     */
    static void align(ObjectNode spec, JsonNode stored) {
        if (!Tree.text(spec, NEW, "namespace").isEmpty() && !Tree.has(stored, NEW)) {
            spec.remove(NEW); // cross-namespace sources are an alpha feature
        }
        boolean hasOld = Tree.has(spec, OLD);
        boolean hasNew = Tree.has(spec, NEW);
        if (hasOld && !hasNew) {
            if (OF_OLD.contains(kindOf(spec.get(OLD))) || Tree.has(stored, OLD)) {
                spec.set(NEW, spec.get(OLD).deepCopy());
            } else {
                spec.remove(OLD);
            }
        } else if (hasNew && !hasOld && Tree.text(spec, NEW, "namespace").isEmpty()) {
            spec.set(OLD, Tree.ensureObject(spec, NEW).deepCopy().without("namespace"));
        }
    }

    private static String kindOf(JsonNode source) {
        return Tree.text(source, "apiGroup") + "/" + Tree.text(source, "kind");
    }
}
