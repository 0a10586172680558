package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates resize policies and updates through the {@code resize} subresource. Stateless. */
public final class ResizeRules {
    private static final List<String> RESIZABLE = List.of("cpu", "memory");
    private static final List<String> KINDS = List.of("requests", "limits");
    private static final List<String> LISTS = List.of("containers", "initContainers");

    private ResizeRules() {}

    static void policies(Field policies, String podRestartPolicy) {
        Set<String> resources = new HashSet<>();
        for (Field policy : policies.items()) {
            Field resource = policy.get("resourceName");
            if (!resources.add(resource.text())) {
                resource.reportedAt(policy).duplicate();
            }
            resource.reportedAt(policies).requireOneOf(RESIZABLE);
            Field restart = policy.get("restartPolicy").reportedAt(policies);
            restart.requireOneOf(List.of("NotRequired", "RestartContainer"));
            if (podRestartPolicy.equals("Never") && !restart.is("NotRequired")) {
                restart.invalid("must be 'NotRequired' when `restartPolicy` is 'Never'");
            }
        }
    }

    public static void check(ObjectNode pod, ObjectNode before, ValidationErrors problems) {
        Field spec = Field.root(pod, problems).get("spec");
        JsonNode old = Tree.at(before, "spec");
        if (Tree.has(before, "metadata", "annotations", PodAnnotations.MIRROR)) {
            spec.forbidden("static pods cannot be resized");
            return;
        }
        if (Tree.text(old, "os", "name").equals("windows")) {
            spec.forbidden("windows pods cannot be resized");
            return;
        }
        if (!LISTS.stream().allMatch(list -> hasSameContainers(spec.get(list), Tree.list(old, list)))) {
            return;
        }
        if (!spec.get("resources").value().equals(Tree.at(old, "resources"))) {
            spec.get("resources")
                    .forbidden("pod-level resources cannot be resized; resize the containers or replace the pod");
        }
        if (!QosClass.of(spec.value()).equals(QosClass.of(old))) {
            problems.invalid(spec.place(), QosClass.of(old), "Pod QOS Class may not change as a result of resizing");
        }
        for (String list : LISTS) {
            for (int i = 0; i < spec.get(list).size(); i++) {
                container(spec, spec.get(list).item(i), old.path(list).path(i), list.equals("initContainers"));
            }
        }
        if (isOnOldNode(before)) {
            spec.forbidden("the pod's node does not support in-place resize");
        }
    }

    private static boolean hasSameContainers(Field containers, List<JsonNode> old) {
        if (containers.size() != old.size()) {
            containers.forbidden("containers may not be added or removed on resize");
            return false;
        }
        boolean isSame = true;
        for (int i = 0; i < old.size(); i++) {
            if (!containers.item(i).get("name").is(Tree.text(old.get(i), "name"))) {
                containers.item(i).get("name").forbidden("containers may not be renamed or reordered on resize");
                isSame = false;
            }
        }
        return isSame;
    }

    private static void container(Field spec, Field container, JsonNode before, boolean isInit) {
        Field resources = container.get("resources");
        JsonNode old = Tree.at(before, "resources");
        boolean hasSamePolicy = container.get("resizePolicy").value().equals(Tree.at(before, "resizePolicy"));
        if (hasSamePolicy && resources.value().equals(old)) {
            return;
        }
        if (isInit && !container.get("restartPolicy").is("Always")) {
            spec.forbidden("resources for non-sidecar init containers are immutable");
            return;
        }
        for (String kind : KINDS) {
            if (Tree.at(old, kind).propertyNames().stream()
                    .anyMatch(name -> !resources.get(kind, name).isPresent())) {
                resources.get(kind).forbidden("resource " + kind + " cannot be removed");
            }
        }
        if (!hasSamePolicy || !withoutResizable(resources.value()).equals(withoutResizable(old))) {
            spec.forbidden("only cpu and memory resources are mutable");
        }
    }

    private static ObjectNode withoutResizable(JsonNode resources) {
        ObjectNode rest = resources instanceof ObjectNode object ? object.deepCopy() : Tree.object();
        KINDS.forEach(kind -> Tree.ensureObject(rest, kind).remove(RESIZABLE));
        return rest;
    }

    /** Returns true if the pod's kubelet cannot resize containers. A kubelet that can resize containers reports their resources. */
    private static boolean isOnOldNode(ObjectNode pod) {
        List<ObjectNode> running = Stream.of("containerStatuses", "initContainerStatuses")
                .flatMap(list -> Tree.objects(pod, "status", list).stream())
                .filter(status -> Tree.has(status, "state", "running"))
                .toList();
        return !running.isEmpty() && running.stream().noneMatch(status -> Tree.has(status, "resources"));
    }
}
