package io.kvorum.registry.migration;

import io.kvorum.apimachinery.codec.Normalizer;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.Defaults;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts stored objects to the current form when they are read. Formats 1 and 2 have spelled-out zero values and lack defaults, and
 * formats 1 to 5 omit null lists. The conversion is repeatable, and the object's next write stores the result. Thread-safe.
 *
 * <p>Pod templates are always converted, because controllers compare them between objects: if only one of a Deployment and its
 * ReplicaSet had the current form, the pods would be replaced. Release 1.1.0 converts them in the same way.
 */
public final class StoredForm {
    private static final Kinds KINDS = BuiltInKinds.load();
    private static final String APPS = "apps/v1";
    private static final String REVISION = "ControllerRevision";

    private StoredForm() {}

    /** Whether an object with these top-level fields has to go through {@link #upgrade}. */
    public static boolean needsUpgrade(String apiVersion, String kind, Set<String> fields) {
        return apiVersion.equals(APPS)
                || kind.equals("CSINode")
                || type(apiVersion, kind)
                        .filter(type -> !fields.containsAll(Normalizer.alwaysWritten(type.schema())))
                        .isPresent();
    }

    /** Upgrades the object in place. */
    public static void upgrade(ObjectNode object) {
        if (Tree.text(object, "apiVersion").equals(APPS)) {
            if (Tree.text(object, "kind").equals(REVISION)) {
                upgradeRevision(object);
            } else {
                setDefaults(object);
            }
        }
        normalize(object);
    }

    /** Normalizes an object as the type that it names. */
    public static void normalize(ObjectNode object) {
        type(object).ifPresent(type -> Normalizer.normalize(type.schema(), object));
    }

    /**
     * Upgrades a ControllerRevision. The data in the revisions of other controllers is left unchanged, because only those controllers
     * can interpret it.
     */
    private static void upgradeRevision(ObjectNode revision) {
        boolean isBuiltIn = Tree.list(revision, "metadata", "ownerReferences").stream()
                .allMatch(owner -> Tree.text(owner, "apiVersion").equals(APPS));
        JsonNode template = Tree.at(revision, "data", "spec", "template");
        if (isBuiltIn && Tree.text(template, "$patch").equals("replace")) {
            ObjectNode holder = Tree.object().put("apiVersion", APPS).put("kind", "DaemonSet");
            holder.putObject("spec").set("template", template);
            upgrade(holder);
        }
    }

    private static void setDefaults(ObjectNode object) {
        type(object).ifPresent(type -> Defaults.apply(type, KINDS.of(type), object));
    }

    private static Optional<ResourceType> type(ObjectNode object) {
        return type(Tree.text(object, "apiVersion"), Tree.text(object, "kind"));
    }

    private static Optional<ResourceType> type(String apiVersion, String kind) {
        return KINDS.kind(GroupVersion.parse(apiVersion).kind(kind));
    }
}
