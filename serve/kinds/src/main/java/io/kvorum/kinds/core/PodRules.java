package io.kvorum.kinds.core;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.kinds.pod.PodSpecRules;
import io.kvorum.kinds.pod.ResizeRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Pods: once made, hardly anything of their spec may change. */
final class PodRules implements KindRules {
    private static final Place SPEC = Place.of("spec");
    private static final String EPHEMERAL = "ephemeralContainers";
    private static final Place ANNOTATIONS = Place.of("metadata", "annotations");
    private static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String APPARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
    private static final String MAY_CHANGE = "pod updates may not change fields other than"
            + " `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations`"
            + " (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if"
            + " it was previously negative)";

    @Override
    public void check(ObjectNode object, Problems problems) {
        PodSpecRules.check(Tree.at(object, "spec"), SPEC, problems);
    }

    @Override
    public void checkNew(ObjectNode object, Problems problems) {
        if (!Tree.list(object, "spec", EPHEMERAL).isEmpty()) {
            problems.forbidden(SPEC.field(EPHEMERAL), "cannot be set on create");
        }
        if (Tree.has(object, "metadata", "annotations", MIRROR)
                && Tree.text(object, "spec", "nodeName").isEmpty()) {
            problems.invalid(
                    ANNOTATIONS.key(MIRROR),
                    Tree.text(object, "metadata", "annotations", MIRROR),
                    "must set spec.nodeName if mirror pod annotation is set");
        }
    }

    /** Admission checks these annotations when the pod is created, and the kubelet reads them at each container start. */
    @Override
    public void checkMetadataChange(ObjectNode object, ObjectNode before, Problems problems) {
        Map<String, String> now = Tree.textMap(object, "metadata", "annotations");
        Map<String, String> old = Tree.textMap(before, "metadata", "annotations");
        Set<String> keys = new TreeSet<>(now.keySet());
        keys.addAll(old.keySet());
        for (String key : keys) {
            boolean isImmutable = key.equals(MIRROR) || key.startsWith(APPARMOR_PREFIX);
            if (isImmutable && !Objects.equals(now.get(key), old.get(key))) {
                problems.forbidden(
                        ANNOTATIONS.key(key),
                        "may not %s %s"
                                .formatted(
                                        old.containsKey(key) ? "remove or update" : "add",
                                        key.equals(MIRROR) ? "mirror pod annotation" : "AppArmor annotations"));
            }
        }
    }

    @Override
    public void checkPart(String subresource, ObjectNode object, ObjectNode before, Problems problems) {
        switch (subresource) {
            case "ephemeralcontainers" -> checkEphemeralContainers(object, before, problems);
            case "resize" -> ResizeRules.check(object, before, problems);
            default -> throw new IllegalArgumentException("pods have no part of the spec at " + subresource);
        }
    }

    /** Ephemeral containers are only ever added: what has run cannot be taken back. */
    private static void checkEphemeralContainers(ObjectNode object, ObjectNode before, Problems problems) {
        List<ObjectNode> now = Tree.objects(object, "spec", EPHEMERAL);
        for (ObjectNode old : Tree.objects(before, "spec", EPHEMERAL)) {
            String name = Tree.text(old, "name");
            if (now.stream().noneMatch(each -> Tree.text(each, "name").equals(name))) {
                problems.forbidden(
                        SPEC.field(EPHEMERAL),
                        "existing ephemeral containers \"%s\" may not be removed".formatted(name));
            } else if (!now.contains(old)) {
                problems.forbidden(
                        SPEC.field(EPHEMERAL),
                        "existing ephemeral containers \"%s\" may not be changed".formatted(name));
            }
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, Problems problems) {
        ObjectNode spec = ensureObject(object.deepCopy(), "spec");
        ObjectNode old = ensureObject(before.deepCopy(), "spec");
        for (String list : List.of("containers", "initContainers")) {
            if (Tree.list(spec, list).size() != Tree.list(old, list).size()) {
                problems.forbidden(SPEC.field(list), "pod updates may not add or remove containers");
                return;
            }
        }
        deadline(spec, old, problems);
        tolerations(spec, old, problems);
        takeOver(spec, old);
        if (!spec.equals(old)) {
            problems.forbidden(SPEC, MAY_CHANGE);
        }
    }

    private static void deadline(ObjectNode spec, ObjectNode old, Problems problems) {
        Place at = SPEC.field("activeDeadlineSeconds");
        if (!Tree.has(old, "activeDeadlineSeconds")) {
            return;
        }
        JsonNode value = Tree.at(spec, "activeDeadlineSeconds");
        if (value.isMissingNode()) {
            problems.invalid(at, value, "must not update from a positive integer to nil value");
        } else if (value.longValue(0) > Tree.number(old, "activeDeadlineSeconds")) {
            problems.invalid(at, value.longValue(0), "must be less than or equal to previous value");
        }
    }

    private static void tolerations(ObjectNode spec, ObjectNode old, Problems problems) {
        if (!withoutSeconds(spec).containsAll(withoutSeconds(old))) {
            problems.forbidden(
                    SPEC.field("tolerations"), "existing toleration can not be modified except its tolerationSeconds");
        }
    }

    private static List<ObjectNode> withoutSeconds(ObjectNode spec) {
        List<ObjectNode> tolerations = new ArrayList<>();
        for (ObjectNode toleration : Tree.objects(spec, "tolerations")) {
            ObjectNode copy = toleration.deepCopy();
            copy.remove("tolerationSeconds");
            tolerations.add(copy);
        }
        return tolerations;
    }

    /** Gives the old spec what may change, so that all that still differs may not. */
    private static void takeOver(ObjectNode spec, ObjectNode old) {
        for (String list : List.of("containers", "initContainers")) {
            List<ObjectNode> containers = Tree.objects(spec, list);
            List<ObjectNode> olds = Tree.objects(old, list);
            for (int i = 0; i < Math.min(containers.size(), olds.size()); i++) {
                copy("image", containers.get(i), olds.get(i));
            }
        }
        copy("activeDeadlineSeconds", spec, old);
        copy("tolerations", spec, old);
        boolean endsAtLast = Tree.number(old, "terminationGracePeriodSeconds") < 0
                && Tree.number(spec, "terminationGracePeriodSeconds") == 1;
        if (endsAtLast) {
            copy("terminationGracePeriodSeconds", spec, old);
        }
        if (Tree.list(old, "schedulingGates").containsAll(Tree.list(spec, "schedulingGates"))) {
            boolean wasGated = !Tree.list(old, "schedulingGates").isEmpty();
            copy("schedulingGates", spec, old);
            if (wasGated) {
                copy("nodeSelector", spec, old);
                copy("affinity", spec, old);
            }
        }
    }

    private static void copy(String field, ObjectNode from, ObjectNode to) {
        JsonNode value = from.get(field);
        if (value == null) {
            to.remove(field);
        } else {
            to.set(field, value);
        }
    }
}
