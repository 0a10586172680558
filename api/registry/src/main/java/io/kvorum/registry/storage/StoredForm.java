package io.kvorum.registry.storage;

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
 * Brings objects that an earlier release stored into the current form when they are read. Thread-safe.
 *
 * <p>Most objects can wait until they are next written. The exception is pod templates that controllers compare between objects: if
 * only one of a Deployment and its ReplicaSet had the current form, the pods would be replaced.
 */
final class StoredForm {
    private static final Kinds KINDS = BuiltInKinds.load();
    private static final String APPS = "apps/v1";
    private static final String REVISION = "ControllerRevision";

    private StoredForm() {}

    /** Whether an object with these top-level fields has to go through {@link #upgrade}. */
    static boolean needsUpgrade(String apiVersion, String kind, Set<String> fields) {
        return apiVersion.equals(APPS)
                || kind.equals("CSINode")
                || type(apiVersion, kind)
                        .filter(type -> !fields.containsAll(Normalizer.alwaysWritten(type.schema())))
                        .isPresent();
    }

    /** Upgrades the object in place. */
    static void upgrade(ObjectNode object) {
        if (Tree.text(object, "apiVersion").equals(APPS)) {
            if (Tree.text(object, "kind").equals(REVISION)) {
                upgradeRevision(object);
            } else {
                setDefaults(object);
            }
        }
        normalize(object);
    }

    /**
     * Puts the original pod template into an updated object if the update did not change the template.
     *
     * @param upgraded the original after {@link #upgrade}
     * @return whether {@code next} was changed
     */
    static boolean restoreTemplate(ObjectNode next, ObjectNode upgraded, ObjectNode original) {
        String spec = Tree.text(next, "kind").equals(REVISION) ? "/data/spec" : "/spec";
        JsonNode template = original.at(spec).path("template");
        if (Tree.text(next, "apiVersion").equals(APPS)
                && template.isObject()
                && next.at(spec) instanceof ObjectNode holder
                && holder.path("template").equals(upgraded.at(spec).path("template"))) {
            holder.set("template", template);
            return true;
        }
        return false;
    }

    /** Normalizes an object as the type that it names. */
    static void normalize(ObjectNode object) {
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
