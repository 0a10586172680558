package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.kvorum.kubelet.admission.NodeFit;
import io.kvorum.kubelet.admission.PodDemand;
import io.kvorum.kubelet.admission.Preemption;
import io.kvorum.kubelet.admission.Rejection;
import io.kvorum.kubelet.desired.PodSource;
import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.pod.state.ContainerStatusGenerator;
import io.kvorum.kubelet.pod.state.DesiredState;
import io.kvorum.kubelet.pod.state.PodPhase;
import io.kvorum.kubelet.pod.state.PodPlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Admits or rejects one pod before it starts. A pod with a start time or a sandbox was admitted earlier and is never rejected, even if
 * the node has changed. Static pods need no API server and are not checked. Used only by the pod worker's thread.
 */
final class PodAdmitter {
    private final PodWorkerContext environment;
    private final NodePods node;
    private final NodeAllocations allocations;
    private final PodActions acts;
    private final String uid;
    private boolean isPending;
    private Optional<PodStatus> rejected = Optional.empty();

    /** The node's pods as admission needs them. */
    record NodePods(NodeAllocations allocations, Supplier<List<Pod>> all, Consumer<Pod> preempt) {}

    PodAdmitter(PodWorkerContext environment, NodePods node, PodActions acts, Pod pod, Runnable wake) {
        this.environment = environment;
        this.node = node;
        this.allocations = node.allocations();
        this.acts = acts;
        this.uid = pod.getMetadata().getUid();
        boolean hasStarted = pod.getStatus() != null && pod.getStatus().getStartTime() != null;
        this.isPending = !hasStarted && !PodPhase.isOverInApi(pod) && !PodSource.isFile(pod);
        if (isPending) {
            allocations.enqueue(uid, wake);
        }
    }

    /** Returns false while the pod waits in the admission queue. */
    boolean decide(PodPlan.Situation situation) {
        if (!isPending) {
            return true;
        }
        if (situation.intent() instanceof DesiredState.Run
                && situation.observed().isNothing()) {
            if (!allocations.isNext(uid)) {
                return false;
            }
            Pod pod = situation.pod();
            unsupported(pod).or(() -> misfit(pod)).ifPresent(why -> reject(pod, why, situation.now()));
        }
        isPending = false;
        allocations.dequeue(uid);
        return true;
    }

    /** The final status of a rejected pod. */
    Optional<PodStatus> rejected() {
        return rejected;
    }

    private Optional<Rejection> unsupported(Pod pod) {
        try {
            acts.checkSupport(pod);
            return Optional.empty();
        } catch (SetupFailed failure) {
            return Optional.of(new Rejection(failure.reason(), failure.message()));
        }
    }

    /**
     * Returns the reason to reject a pod that does not fit this node, if any. The cached Node may be older than the one that the
     * scheduler saw, so a rejection is based only on a freshly read Node.
     */
    private Optional<Rejection> misfit(Pod pod) {
        PodDemand used = allocations.usedByOthers(uid);
        Function<Node, Optional<Rejection>> check = own -> new NodeFit(pod, own, used).rejection();
        if (environment
                .cachedNode()
                .get()
                .filter(cached -> check.apply(cached).isEmpty())
                .isPresent()) {
            return Optional.empty();
        }
        return environment
                .objects()
                .node(environment.config().identity().name())
                .flatMap(fresh -> check.apply(fresh).filter(_ -> !preempts(pod, fresh, used)));
    }

    private boolean preempts(Pod pod, Node own, PodDemand used) {
        List<Pod> admitted = node.all().get().stream()
                .filter(other -> allocations.isAdmitted(other.getMetadata().getUid()) && !PodSource.isFile(other))
                .toList();
        List<Pod> victims = Preemption.victims(pod, own, used, admitted);
        victims.forEach(node.preempt());
        return !victims.isEmpty();
    }

    private void reject(Pod pod, Rejection why, Instant now) {
        allocations.release(uid);
        environment.events().warning(pod, Optional.empty(), why.reason(), why.message());
        rejected = Optional.of(new PodStatusBuilder()
                .withPhase(PodPhase.FAILED.text())
                .withReason(why.reason())
                .withMessage("Pod was rejected: " + why.message())
                .withObservedGeneration(pod.getMetadata().getGeneration())
                .withQosClass(QosClass.of(pod).text())
                .withStartTime(ContainerStatusGenerator.text(now))
                .build());
    }
}
