package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.objects.TrustedPlacement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the pods of Helm Jobs, which have cluster-admin permissions, on trusted nodes. Thread-safe. */
final class JobPlacement {
    private final ObjectApi api;
    private final TrustedPlacement.Leader leader;
    private final Informer<Namespace> namespaces;
    private final Informer<Node> nodes;
    private final Informer<Pod> pods;

    /** @param onChange called when the placement may have changed */
    JobPlacement(ObjectApi api, Informers informers, TrustedPlacement.Leader leader, Runnable onChange) {
        this.api = api;
        this.leader = leader;
        this.pods = informers.of(Pod.class);
        this.namespaces = informers.of(Namespace.class).onChange((_, after) -> {
            if (after != null && ObjectKey.of(after).equals(TrustedPlacement.NAMESPACE)) {
                onChange.run();
            }
        });
        this.nodes = informers.of(Node.class).onChange((before, after) -> {
            if (!inputs(before).equals(inputs(after))) {
                onChange.run();
            }
        });
    }

    private static List<Object> inputs(@Nullable Node node) {
        return node != null && TrustedPlacement.isTrusted(node)
                ? List.of(node.getMetadata().getLabels(), node.getSpec().getTaints())
                : List.of();
    }

    boolean isListed() {
        return namespaces.isListed() && nodes.isListed() && pods.isListed();
    }

    boolean isRestricted() {
        return namespaces
                .find(TrustedPlacement.NAMESPACE)
                .map(system -> TrustedPlacement.of(system, nodes.all(), leader).restricts(List.of()))
                .orElse(true);
    }

    /**
     * Returns true if an unfinished Job must be replaced. A running Helm is not interrupted, because that would leave a failed release,
     * which the next Job uninstalls.
     */
    boolean isOutdated(Job job) {
        boolean isRestricted = isRestricted();
        List<Pod> own = pods.controlledBy(job.getMetadata().getUid());
        return own.stream()
                        .noneMatch(pod ->
                                PodState.isReady(pod) || PodState.phase(pod).equals("Succeeded"))
                && (isRestricted
                                != TrustedPlacement.isRestricted(
                                        job.getSpec().getTemplate().getSpec())
                        || (isRestricted && own.stream().anyMatch(this::isOnUntrustedNode)));
    }

    /** Deletes a finished Job's pods from untrusted nodes, because a node can request tokens for a pod as long as it exists. */
    void deleteUntrustedPods(Job job) {
        pods.controlledBy(job.getMetadata().getUid()).stream()
                .filter(pod -> isOnUntrustedNode(pod) && isRestricted())
                .forEach(api::deleteNow);
    }

    private boolean isOnUntrustedNode(Pod pod) {
        return PodState.isScheduled(pod)
                && nodes.find(ObjectKey.ofCluster(pod.getSpec().getNodeName()))
                        .filter(TrustedPlacement::isTrusted)
                        .isEmpty();
    }
}
