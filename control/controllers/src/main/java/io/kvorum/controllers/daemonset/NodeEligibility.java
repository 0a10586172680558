package io.kvorum.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.objects.Tolerations;
import io.kvorum.controllers.OptionalFields;
import java.util.ArrayList;
import java.util.List;

/** Decides whether a node should run a DaemonSet's pod. Pure functions. */
final class NodeEligibility {
    private static final List<String> STOOD_NO_EXECUTE =
            List.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable");
    private static final List<String> STOOD_NO_SCHEDULE = List.of(
            "node.kubernetes.io/disk-pressure",
            "node.kubernetes.io/memory-pressure",
            "node.kubernetes.io/pid-pressure",
            "node.kubernetes.io/unschedulable");

    private NodeEligibility() {}

    /** Returns the tolerations of daemon pods, which include the taints of unhealthy nodes. */
    static List<Toleration> tolerations(PodSpec spec) {
        List<Toleration> all = new ArrayList<>(spec.getTolerations());
        STOOD_NO_EXECUTE.forEach(key -> addIfAbsent(all, key, "NoExecute"));
        STOOD_NO_SCHEDULE.forEach(key -> addIfAbsent(all, key, "NoSchedule"));
        if (OptionalFields.isTrue(spec.getHostNetwork())) {
            addIfAbsent(all, "node.kubernetes.io/network-unavailable", "NoSchedule");
        }
        return all;
    }

    private static void addIfAbsent(List<Toleration> all, String key, String effect) {
        Toleration added = new Toleration();
        added.setKey(key);
        added.setOperator("Exists");
        added.setEffect(effect);
        all.replaceAll(given ->
                key.equals(given.getKey()) && effect.equals(given.getEffect()) && "Exists".equals(given.getOperator())
                        ? added
                        : given);
        if (!all.contains(added)) {
            all.add(added);
        }
    }

    /** Returns true if the node should get a pod. */
    static boolean shouldRun(PodSpec spec, Node node) {
        return isSelected(spec, node) && stands(spec, node, List.of("NoSchedule", "NoExecute"));
    }

    /** Returns true if an existing pod may keep running on the node. */
    static boolean mayStay(PodSpec spec, Node node) {
        return isSelected(spec, node) && stands(spec, node, List.of("NoExecute"));
    }

    private static boolean stands(PodSpec spec, Node node, List<String> effects) {
        List<Toleration> tolerations = tolerations(spec);
        return node.getSpec() == null
                || node.getSpec().getTaints().stream()
                        .filter(taint -> effects.contains(taint.getEffect()))
                        .allMatch(taint -> Tolerations.tolerate(tolerations, taint));
    }

    private static boolean isSelected(PodSpec spec, Node node) {
        String name = node.getMetadata().getName();
        boolean named = spec.getNodeName() == null
                || spec.getNodeName().isEmpty()
                || spec.getNodeName().equals(name);
        return named
                && LabelSelectors.matches(
                        spec.getNodeSelector(), node.getMetadata().getLabels())
                && matchesAffinity(spec, node);
    }

    private static boolean matchesAffinity(PodSpec spec, Node node) {
        if (spec.getAffinity() == null || spec.getAffinity().getNodeAffinity() == null) {
            return true;
        }
        var required = spec.getAffinity().getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
        return required == null || NodeSelectors.matches(required, node);
    }
}
