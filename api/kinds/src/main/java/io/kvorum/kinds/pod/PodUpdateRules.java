package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates an update of a pod's spec, most of which is immutable. Stateless. */
public final class PodUpdateRules {
    private static final List<String> LISTS = List.of("containers", "initContainers");
    private static final String GRACE = "terminationGracePeriodSeconds";
    private static final String IMMUTABLE = "pod updates may not change fields other than"
            + " `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations`"
            + " (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if"
            + " it was previously negative)";

    private PodUpdateRules() {}

    public static void check(Field spec, JsonNode old) {
        for (String list : LISTS) {
            if (spec.get(list).size() != Tree.at(old, list).size()) {
                spec.get(list).forbidden("pod updates may not add or remove containers");
                return;
            }
        }
        if (!deadline(spec.get("activeDeadlineSeconds"), Tree.at(old, "activeDeadlineSeconds"))) {
            return;
        }
        if (!withoutSeconds(spec.value()).containsAll(withoutSeconds(old))) {
            spec.get("tolerations").forbidden("existing toleration can not be modified except its tolerationSeconds");
        }
        Set<JsonNode> gates = new HashSet<>(Tree.list(old, "schedulingGates"));
        for (Field gate : spec.get("schedulingGates").items()) {
            if (!gates.contains(gate.value())) {
                gate.get("name")
                        .forbidden("only deletion is allowed, but found new scheduling gate '%s'"
                                .formatted(gate.get("name").text()));
            }
        }
        if (!gates.isEmpty()) {
            onlyNarrowsPlacement(spec, old);
        }
        if (!immutablePart(spec.value(), !gates.isEmpty()).equals(immutablePart(old, !gates.isEmpty()))) {
            spec.forbidden(IMMUTABLE);
        }
    }

    /** Validates a change of {@code activeDeadlineSeconds}. Returns false if the remaining validation of the update must be skipped. */
    private static boolean deadline(Field deadline, JsonNode old) {
        if (deadline.number() < 0 || deadline.number() > Integer.MAX_VALUE) {
            return false;
        }
        if (old.isMissingNode()) {
            return true;
        }
        if (!deadline.isPresent()) {
            deadline.problems()
                    .invalid(
                            deadline.place(), deadline.value(), "must not update from a positive integer to nil value");
        } else if (deadline.number() > Tree.number(old)) {
            deadline.invalid("must be less than or equal to previous value");
            return false;
        }
        return true;
    }

    private static Set<ObjectNode> withoutSeconds(JsonNode spec) {
        Set<ObjectNode> tolerations = new HashSet<>();
        for (ObjectNode toleration : Tree.objects(spec, "tolerations")) {
            tolerations.add(toleration.deepCopy().remove(List.of("tolerationSeconds")));
        }
        return tolerations;
    }

    /** While a pod has scheduling gates, its node selector and required node affinity may gain requirements. */
    private static void onlyNarrowsPlacement(Field spec, JsonNode old) {
        Field selector = spec.get("nodeSelector");
        if (!Tree.textMap(selector.value())
                .entrySet()
                .containsAll(Tree.textMap(old, "nodeSelector").entrySet())) {
            selector.invalid("only additions to spec.nodeSelector are allowed (no mutations or deletions)");
        }
        String[] path = {"affinity", "nodeAffinity", SchedulingRules.REQUIRED, "nodeSelectorTerms"};
        Field terms = spec.get(path);
        List<JsonNode> oldTerms = Tree.list(old, path);
        if (!oldTerms.isEmpty() && terms.size() != oldTerms.size()) {
            terms.invalid("no additions/deletions to non-empty NodeSelectorTerms list are allowed");
            return;
        }
        for (int i = 0; i < oldTerms.size(); i++) {
            if (!extendsTerm(terms.item(i).value(), oldTerms.get(i))) {
                terms.item(i).invalid("only additions are allowed (no mutations or deletions)");
            }
        }
    }

    /**
     * Returns true if the node selector term only adds requirements to the old term. An empty term selects no node, so it must stay
     * empty.
     */
    private static boolean extendsTerm(JsonNode term, JsonNode old) {
        return term.isEmpty() == old.isEmpty()
                && Stream.of("matchExpressions", "matchFields").allMatch(name -> {
                    List<JsonNode> now = Tree.list(term, name);
                    List<JsonNode> before = Tree.list(old, name);
                    return now.size() >= before.size()
                            && now.subList(0, before.size()).equals(before);
                });
    }

    private static ObjectNode immutablePart(JsonNode spec, boolean isGated) {
        ObjectNode part = spec instanceof ObjectNode object ? object.deepCopy() : Tree.object();
        part.remove(List.of("activeDeadlineSeconds", "tolerations", "schedulingGates"));
        LISTS.forEach(list -> Tree.objects(part, list).forEach(container -> container.remove("image")));
        if (Tree.number(part, GRACE) < 0) {
            part.put(GRACE, 1);
        }
        if (isGated) {
            part.remove("nodeSelector");
            if (part.get("affinity") instanceof ObjectNode affinity
                    && affinity.remove("nodeAffinity") != null
                    && affinity.isEmpty()) {
                part.remove("affinity");
            }
        }
        return part;
    }

    /** Ephemeral containers can be added, but not changed or removed. */
    public static void ephemeralContainers(Field containers, JsonNode old) {
        Map<String, JsonNode> byName = new HashMap<>();
        containers.items().forEach(container -> byName.put(container.get("name").text(), container.value()));
        for (JsonNode container : old) {
            String name = Tree.text(container, "name");
            if (!container.equals(byName.get(name))) {
                containers.forbidden("existing ephemeral containers \"%s\" may not be %s"
                        .formatted(name, byName.containsKey(name) ? "changed" : "removed"));
            }
        }
    }
}
