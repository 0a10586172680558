package io.kvorum.kinds.core.volume;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.DeprecatedNodeLabels;
import io.kvorum.kinds.core.ResourceLists;
import io.kvorum.kinds.pod.volume.ClaimSpecRules;
import io.kvorum.model.Quantity;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates PersistentVolumes, and the inline volume spec of a VolumeAttachment. */
public final class PersistentVolumeRules implements KindRules {
    private static final String ATTRIBUTES_CLASS = "volumeAttributesClassName";
    private static final String MOUNT_OPTIONS = "volume.beta.kubernetes.io/mount-options";
    private static final String NOT_INLINE = "may not be specified in the context of inline volumes";
    /** Node affinity is immutable, except that these labels may be replaced by their successors. */
    private static final Map<String, String> STABLE_LABELS = Map.of(
            "beta.kubernetes.io/arch", "kubernetes.io/arch",
            "beta.kubernetes.io/os", "kubernetes.io/os",
            "beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type",
            "failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region",
            "failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        common(spec, Tree.text(object, "metadata", "name"));
        capacity(spec.get("capacity"));
        Field policy = spec.get("persistentVolumeReclaimPolicy");
        policy.oneOfIfPresent(List.of("Delete", "Recycle", "Retain"));
        if (policy.is("Recycle") && spec.get("hostPath", "path").text().matches("/[/.]*")) {
            policy.forbidden("may not be 'recycle' for a hostPath mount of '/'");
        }
        Field affinity = spec.get("nodeAffinity");
        if (affinity.get("required").isPresent()) {
            SelectorRules.nodeSelector(affinity.get("required"));
        } else if (affinity.isPresent()) {
            affinity.get("required").required("must specify required node constraints");
        }
        spec.get("storageClassName").checkUnlessEmpty(Names::dns1123Subdomain);
        spec.get("volumeMode").oneOfIfPresent(List.of("Block", "Filesystem"));
        spec.get(ATTRIBUTES_CLASS).ifPresent(name -> {
            name.requireAndCheck(Names::dns1123Subdomain);
            if (!spec.get("csi").isPresent()) {
                spec.get("csi").required("has to be specified when using volumeAttributesClassName");
            }
        });
        Field options = Field.root(object, problems).get("metadata", "annotations", MOUNT_OPTIONS);
        if (options.isPresent() && !VolumeSourceRules.takesMountOptionsAnnotation(spec.value())) {
            options.forbidden("may not specify mount options for this volume type");
        }
    }

    public static void inlineSpec(Field spec) {
        common(spec, "");
        if (!spec.get("csi").isPresent()) {
            spec.get("csi").required("has to be specified in the context of inline volumes");
        }
        for (String name : List.of("claimRef", "nodeAffinity")) {
            spec.get(name).ifPresent(field -> field.forbidden(NOT_INLINE));
        }
        for (String name : List.of("capacity", "storageClassName")) {
            if (!spec.get(name).isEmpty()) {
                spec.get(name).forbidden(NOT_INLINE);
            }
        }
        Field policy = spec.get("persistentVolumeReclaimPolicy");
        if (!policy.isEmpty() && !policy.is("Retain")) {
            policy.forbidden("may only be Retain in the context of inline volumes");
        }
        Field mode = spec.get("volumeMode");
        if (mode.isPresent() && !mode.is("Filesystem")) {
            mode.forbidden("may not specify volumeMode other than Filesystem in the context of inline volumes");
        }
    }

    private static void common(Field spec, String volumeName) {
        spec.get("accessModes").require();
        ClaimSpecRules.accessModes(spec.get("accessModes"));
        VolumeSourceRules.check(spec, volumeName);
        if (spec.get("local").isPresent()
                && !spec.get("nodeAffinity").isPresent()
                && VolumeSourceRules.present(spec.value()).getFirst().equals("local")) {
            spec.get("nodeAffinity").required("Local volume requires node affinity");
        }
    }

    private static void capacity(Field capacity) {
        capacity.require();
        if (capacity.size() != 1 || !capacity.key("storage").isPresent()) {
            capacity.problems().unsupported(capacity.place(), capacity.value().toString(), List.of("storage"));
        }
        for (Field amount : capacity.entries().values()) {
            if (ResourceLists.quantity(amount.value()).compareTo(Quantity.ZERO) <= 0) {
                amount.invalid("must be greater than zero");
            }
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        JsonNode old = Tree.at(before, "spec");
        if (VolumeSourceRules.isChanged(spec.value(), old)) {
            spec.get("persistentvolumesource").forbidden("spec.persistentvolumesource is immutable after creation");
        }
        spec.get("volumeMode").reportedAt("volumeMode").unchanged(Tree.at(old, "volumeMode"));
        if (Tree.has(old, "nodeAffinity")) {
            Field affinity = spec.get("nodeAffinity").reportedAt("nodeAffinity");
            affinity.unchanged(withReplacedLabels(old.path("nodeAffinity"), affinity.value()));
        }
        if (Tree.has(old, ATTRIBUTES_CLASS) && !spec.get(ATTRIBUTES_CLASS).isPresent()) {
            spec.get(ATTRIBUTES_CLASS).forbidden("update from non-nil value to nil is forbidden");
        }
    }

    /** Returns the stored node affinity, in which each beta label is replaced by its successor if the update makes the same replacement. */
    private static JsonNode withReplacedLabels(JsonNode stored, JsonNode wanted) {
        JsonNode result = stored.deepCopy();
        List<ObjectNode> before = expressions(result);
        List<ObjectNode> after = expressions(wanted);
        for (int i = 0; i < Math.min(before.size(), after.size()); i++) {
            String key = Tree.text(after.get(i), "key");
            if (key.equals(STABLE_LABELS.getOrDefault(Tree.text(before.get(i), "key"), ""))) {
                before.get(i).put("key", key);
            }
        }
        return result;
    }

    private static List<ObjectNode> expressions(JsonNode affinity) {
        return Tree.objects(affinity, "required", "nodeSelectorTerms").stream()
                .flatMap(term -> Tree.objects(term, "matchExpressions").stream())
                .toList();
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        JsonNode spec = Tree.at(object, "spec");
        ClaimRules.warnOfClassAnnotation(object, warnings);
        if (Tree.has(object, "metadata", "annotations", MOUNT_OPTIONS)) {
            warnings.add("metadata.annotations[%s]: deprecated since v1.31; use \"mountOptions\" attribute instead"
                    .formatted(MOUNT_OPTIONS));
        }
        if (Tree.text(spec, "persistentVolumeReclaimPolicy").equals("Recycle")) {
            warnings.add(
                    "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended"
                            + " approach is to use dynamic provisioning.");
        }
        List<ObjectNode> terms = Tree.objects(spec, "nodeAffinity", "required", "nodeSelectorTerms");
        for (int i = 0; i < terms.size(); i++) {
            DeprecatedNodeLabels.warnOfTerm(
                    terms.get(i),
                    ValidationPath.of("spec", "nodeAffinity", "required", "nodeSelectorTerms")
                            .index(i),
                    warnings);
        }
        VolumeSourceRules.warn(spec, warnings);
    }
}
