package io.kvorum.controllers.disruption;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.controllers.ScaleTarget;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the desired replica count of the controllers of pods. Thread-safe. */
final class ControllerScales {
    /** A controller is missing or has no scale. */
    static final class UnknownScale extends RuntimeException {
        UnknownScale(String message) {
            super(message);
        }
    }

    /** @param isWatched false if a change of the replicas causes no informer event */
    record Total(int replicas, boolean isWatched) {}

    private record Scale(String uid, int replicas, boolean isWatched) {
        static Scale of(HasMetadata controller, @Nullable Integer replicas) {
            return new Scale(controller.getMetadata().getUid(), OptionalFields.or(replicas, 1), true);
        }
    }

    private final Informer<ReplicaSet> replicaSets;
    private final Informer<Deployment> deployments;
    private final Informer<StatefulSet> statefulSets;
    private final Informer<ReplicationController> replicationControllers;
    private final ScaleTarget targets;

    ControllerScales(ControllerContext context) {
        this.replicaSets = context.informers().of(ReplicaSet.class);
        this.deployments = context.informers().of(Deployment.class);
        this.statefulSets = context.informers().of(StatefulSet.class);
        this.replicationControllers = context.informers().of(ReplicationController.class);
        this.targets = new ScaleTarget(context.api().client());
    }

    /** Counts each controller once, and a Deployment in place of its ReplicaSets. */
    Total of(List<Pod> pods) {
        Map<String, Scale> byOwner = new HashMap<>();
        for (Pod pod : pods) {
            Owners.controllerOf(pod)
                    .ifPresent(owner -> byOwner.computeIfAbsent(owner.getUid(), _ -> scale(pod, owner)));
        }
        Collection<Scale> scales = byOwner.values().stream()
                .collect(Collectors.toMap(Scale::uid, scale -> scale, (one, _) -> one))
                .values();
        return new Total(
                scales.stream().mapToInt(Scale::replicas).sum(), scales.stream().allMatch(Scale::isWatched));
    }

    private Scale scale(Pod pod, OwnerReference owner) {
        String namespace = pod.getMetadata().getNamespace();
        Optional<Scale> scale = switch (owner.getApiVersion() + " " + owner.getKind()) {
            case "apps/v1 ReplicaSet" ->
                find(replicaSets, namespace, owner)
                        .map(set -> Owners.controllerOf(set)
                                .flatMap(parent -> find(deployments, namespace, parent))
                                .map(deployment -> Scale.of(
                                        deployment, deployment.getSpec().getReplicas()))
                                .orElse(Scale.of(set, set.getSpec().getReplicas())));
            case "apps/v1 StatefulSet" ->
                find(statefulSets, namespace, owner)
                        .map(set -> Scale.of(set, set.getSpec().getReplicas()));
            case "v1 ReplicationController" ->
                find(replicationControllers, namespace, owner)
                        .map(set -> Scale.of(set, set.getSpec().getReplicas()));
            default -> subresource(namespace, owner);
        };
        return scale.orElseThrow(() -> new UnknownScale(
                "found no controllers for pod \"" + pod.getMetadata().getName() + "\""));
    }

    private static <T extends HasMetadata> Optional<T> find(
            Informer<T> informer, String namespace, OwnerReference owner) {
        return informer.find(new ObjectKey(namespace, owner.getName()))
                .filter(found -> found.getMetadata().getUid().equals(owner.getUid()));
    }

    private Optional<Scale> subresource(String namespace, OwnerReference owner) {
        var reference = new CrossVersionObjectReference(owner.getApiVersion(), owner.getKind(), owner.getName());
        String resource = targets.groupResource(reference)
                .orElseThrow(() -> new UnknownScale(ScaleTarget.unknownKind(reference)));
        Optional<ScaleTarget.Scaled> found = targets.find(namespace, reference);
        if (found.isEmpty() && !targets.isScalable(reference)) {
            throw new UnknownScale(resource + " does not implement the scale subresource");
        }
        return found.filter(scaled ->
                        owner.getUid().equals(scaled.scale().getMetadata().getUid()))
                .map(scaled -> new Scale(owner.getUid(), scaled.wanted(), false));
    }
}
