package io.kvorum.status.doctor.check;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.objects.Tolerations;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.status.doctor.facts.NodeContents;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes what the loss of a node means for its pods and volumes. Immutable. */
record NodeLoss(NodeContents contents, boolean hasQuorum, boolean usesEdgeFailover) {
    private static final int MAX_NAMES = 10;
    private static final Taint UNREACHABLE = new TaintBuilder()
            .withKey(FailoverRules.UNREACHABLE)
            .withEffect("NoExecute")
            .build();

    List<String> sentences() {
        SortedMap<String, List<String>> groups = new TreeMap<>();
        for (Pod pod : contents.pods()) {
            String name =
                    pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
            group(pod)
                    .ifPresent(group -> groups.computeIfAbsent(group, _ -> new ArrayList<>())
                            .add(name));
        }
        if (!contents.claims().isEmpty()) {
            groups.put("Claims whose data is only on this host", contents.claims());
        }
        return groups.entrySet().stream()
                .map(group -> group.getKey() + ": " + names(group.getValue()) + ".")
                .toList();
    }

    /** Returns the heading under which the pod is listed; empty for a pod that belongs to its node. */
    private Optional<String> group(Pod pod) {
        String controller = pod.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .map(OwnerReference::getKind)
                .findFirst()
                .orElse("");
        if (PodClaims.of(pod).stream()
                .anyMatch(claim -> contents.claims().contains(claim.namespace() + "/" + claim.name()))) {
            return Optional.of("Pods that cannot move without that data");
        }
        if (!controller.equals("DaemonSet")
                && !controller.equals("Node")
                && pod.getMetadata().getDeletionTimestamp() == null
                && contents.rules().reasonToHold(pod, FailoverRules.UNREACHABLE).isPresent()) {
            return Optional.of("Pods with a hostPath or an unfenced volume, which by default wait for the node");
        }
        return switch (controller) {
            case "DaemonSet", "Node" -> Optional.empty();
            case "" -> Optional.of("Pods that no controller replaces");
            case "StatefulSet" ->
                Optional.of(
                        "StatefulSet pods that are stuck until the node returns, is deleted or is marked out of service");
            default -> Optional.of("Pods that " + eviction(pod));
        };
    }

    private String eviction(Pod pod) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return "have already been evicted";
        }
        if (!hasQuorum) {
            return "cannot move without a quorum";
        }
        Toleration toleration = pod.getSpec().getTolerations().stream()
                .filter(each -> Tolerations.tolerates(each, UNREACHABLE))
                .findFirst()
                .orElse(null);
        if (toleration != null && toleration.getTolerationSeconds() == null) {
            return "tolerate the failure and do not move";
        }
        long seconds = toleration == null ? 0 : toleration.getTolerationSeconds();
        return usesEdgeFailover && contents.rules().isEvictedEarly(pod)
                ? "move within seconds of the node becoming NotReady"
                : "move %d s after the node becomes NotReady".formatted(seconds);
    }

    private static String names(List<String> all) {
        return all.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (all.size() > MAX_NAMES ? " and %d more".formatted(all.size() - MAX_NAMES) : "");
    }
}
