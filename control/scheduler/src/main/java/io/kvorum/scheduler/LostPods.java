package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.scheduler.placement.RequiredImages;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Counts, for each controller, the pods that it has just lost with a failed node or because they could not pull an image. That many of its
 * next pods are replacements, which must start without a download. Create it before the informers start. Thread-safe.
 */
final class LostPods {
    /** A pod that a controller creates later than this is no replacement. */
    private static final Duration MEMORY = Duration.ofMinutes(2);

    private record Loss(int pods, long nanos) {}

    private final Informer<Node> nodes;
    private final LongSupplier nanoTime;

    /** By the controller's UID, the oldest loss first. Expired entries are removed with each access. */
    private final LinkedHashMap<String, Loss> byController = new LinkedHashMap<>();

    LostPods(Informers informers, LongSupplier nanoTime) {
        this.nodes = informers.of(Node.class);
        this.nanoTime = nanoTime;
        informers.of(Pod.class).onChange((before, after) -> {
            if (before != null && PodState.isActive(before) && (after == null || !PodState.isActive(after))) {
                controllerOf(before).filter(_ -> isLost(before)).ifPresent(this::add);
            }
        });
    }

    synchronized boolean isReplacement(Pod pod) {
        expire();
        return !byController.isEmpty()
                && controllerOf(pod).filter(byController::containsKey).isPresent();
    }

    synchronized void replacedBy(Pod pod) {
        controllerOf(pod)
                .ifPresent(uid -> byController.computeIfPresent(
                        uid, (_, loss) -> loss.pods == 1 ? null : new Loss(loss.pods - 1, loss.nanos)));
    }

    private boolean isLost(Pod pod) {
        return PodState.isScheduled(pod)
                && (RequiredImages.isFailingToPull(pod)
                        || nodes.find(ObjectKey.ofCluster(pod.getSpec().getNodeName()))
                                .filter(NodeState::isReady)
                                .isEmpty());
    }

    private synchronized void add(String controller) {
        expire();
        Loss earlier = byController.get(controller);
        byController.putLast(controller, new Loss(earlier == null ? 1 : earlier.pods + 1, nanoTime.getAsLong()));
    }

    private void expire() {
        while (!byController.isEmpty()
                && nanoTime.getAsLong() - byController.firstEntry().getValue().nanos > MEMORY.toNanos()) {
            byController.pollFirstEntry();
        }
    }

    private static Optional<String> controllerOf(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .map(OwnerReference::getUid)
                .findFirst();
    }
}
