package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a claim's volume begins with: a snapshot, or another claim's data. Two fields say it, and programs read either:
 * {@code dataSource}, and {@code dataSourceRef}, which came later and takes any kind.
 */
final class ClaimSource {
    private static final String OLD = "dataSource";
    private static final String NEW = "dataSourceRef";
    private static final String CLAIM = "PersistentVolumeClaim";
    private static final Set<String> OF_OLD = Set.of("/" + CLAIM, "snapshot.storage.k8s.io/VolumeSnapshot");

    private ClaimSource() {}

    /** Copies the field that is there to the one that is not; one that the older field does not take is dropped, as documented. */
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

    static void check(Field spec) {
        Field source = spec.get(OLD);
        Field reference = spec.get(NEW);
        source.ifPresent(ClaimSource::reference);
        reference.ifPresent(ClaimSource::reference);
        reference.get("namespace").checkUnlessEmpty(Names::dns1123Label);
        if (!source.isPresent() || !reference.isPresent()) {
            return;
        }
        if (!reference.get("namespace").isEmpty()) {
            source.reportedAt(spec).invalid("may not be specified when dataSourceRef.namespace is specified");
        } else if (Stream.of("apiGroup", "kind", "name")
                .anyMatch(name ->
                        !source.get(name).value().equals(reference.get(name).value()))) {
            source.reportedAt(spec).invalid("must match dataSourceRef");
        }
    }

    private static void reference(Field reference) {
        reference.get("name").require();
        reference.get("kind").require();
        reference.get("apiGroup").checkUnlessEmpty(Names::dns1123Subdomain);
        if (reference.get("apiGroup").isEmpty() && !reference.get("kind").is(CLAIM)) {
            reference
                    .get("kind")
                    .reportedAt(reference)
                    .invalid("must be 'PersistentVolumeClaim' when referencing the default apiGroup");
        }
    }
}
