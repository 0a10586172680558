package io.kvorum.kinds.core;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.AddressNotation;
import io.kvorum.kinds.pod.PodAnnotations;
import io.kvorum.kinds.pod.PodSpecRules;
import io.kvorum.kinds.pod.PodUpdateRules;
import io.kvorum.kinds.pod.PodWarnings;
import io.kvorum.kinds.pod.ResizeRules;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates Pods. Stateless. */
final class PodRules implements KindRules {
    static final List<AddressField> STATUS_ADDRESSES = List.of(
            AddressField.address("status.podIPs[].ip").judgedByRules(),
            AddressField.address("status.hostIPs[].ip").judgedByRules());
    private static final String EPHEMERAL = "ephemeralContainers";

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        PodSpecRules.pod(Field.root(object, problems));
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field pod = Field.root(object, problems);
        Field spec = pod.get("spec");
        if (!spec.get(EPHEMERAL).isEmpty()) {
            spec.get(EPHEMERAL).forbidden("cannot be set on create");
        }
        if (!spec.get("nodeName").isEmpty() && !spec.get("schedulingGates").isEmpty()) {
            spec.get("nodeName").forbidden("cannot be set until all schedulingGates have been cleared");
        }
        PodAnnotations.checkAgainstFields(pod.get("metadata", "annotations"), spec);
    }

    /**
     * Rejects changes of the immutable annotations. Admission checks these annotations when the pod is created, and the kubelet reads
     * them at each container start.
     */
    @Override
    public void checkMetadataChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field pod = Field.root(object, problems);
        Field annotations = pod.get("metadata", "annotations");
        JsonNode old = Tree.at(before, "metadata", "annotations");
        if (annotations.value().equals(old)) {
            return;
        }
        Set<String> keys = new TreeSet<>(annotations.value().propertyNames());
        keys.addAll(old.propertyNames());
        keys.removeIf(key -> annotations.key(key).value().equals(Tree.at(old, key)));
        ObjectNode changed = Tree.object();
        for (String key : keys) {
            boolean isMirror = key.equals(PodAnnotations.MIRROR);
            if (isMirror || key.startsWith(PodAnnotations.APPARMOR_PREFIX)) {
                annotations
                        .key(key)
                        .forbidden("may not %s %s"
                                .formatted(
                                        old.has(key) ? "remove or update" : "add",
                                        isMirror ? "mirror pod annotation" : "AppArmor annotations"));
            }
            annotations.key(key).ifPresent(value -> changed.set(key, value.value()));
        }
        PodAnnotations.check(Field.of(changed, annotations.place(), problems), pod.get("spec"));
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        PodUpdateRules.check(Field.root(object, problems).get("spec"), Tree.at(before, "spec"));
    }

    @Override
    public void checkPart(String subresource, ObjectNode object, ObjectNode before, ValidationErrors problems) {
        switch (subresource) {
            case "ephemeralcontainers" -> {
                if (Tree.has(object, "metadata", "annotations", PodAnnotations.MIRROR)) {
                    problems.forbidden(ValidationPath.ROOT, "static pods do not support ephemeral containers");
                }
                PodUpdateRules.ephemeralContainers(
                        Field.root(object, problems).get("spec", EPHEMERAL), Tree.at(before, "spec", EPHEMERAL));
            }
            case "resize" -> ResizeRules.check(object, before, problems);
            default -> throw new IllegalArgumentException("unknown pod subresource " + subresource);
        }
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        PodStatusRules.check(Field.root(object, problems));
    }

    @Override
    public void checkStatusChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        PodStatusRules.checkChange(Field.root(object, problems), before);
    }

    @Override
    public void warnOfStatus(ObjectNode object, ObjectNode before, List<String> warnings) {
        warnings.addAll(AddressNotation.warnings(STATUS_ADDRESSES, object));
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        if (before == null) {
            PodWarnings.pod(object, warnings);
        }
    }
}
