package io.kvorum.kubelet.pod.state;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.kvorum.kubelet.desired.QosClass;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Computes a pod's API status from its desired state, its observed state and its previous status. Pure. */
public final class PodStatusGenerator {

    private final PodPlan.Situation situation;
    private final Pod pod;
    private final Host host;
    private final Optional<Ending> ending;

    /** The reason why the kubelet terminated a pod, such as {@code DeadlineExceeded}. */
    public record Ending(String reason, String message) {
        public static final String EVICTED = "Evicted";
        static final Ending NODE_SHUTDOWN =
                new Ending("Terminated", "Pod was terminated in response to imminent node shutdown.");

        public static final Ending PREEMPTED = new Ending("Preempting", "Preempted in order to admit critical pod");

        /** The message of the DisruptionTarget condition; empty if the pod itself is the cause. */
        Optional<String> disruption() {
            if (equals(PREEMPTED)) {
                return Optional.of("Pod was preempted by Kubelet to accommodate a critical pod.");
            }
            // An eviction for the pod's own storage limits is not a disruption: a Job must count it as a failure.
            boolean isNodePressure = isEviction() && message.startsWith("The node ");
            return isNodePressure || equals(NODE_SHUTDOWN) ? Optional.of(message) : Optional.empty();
        }

        boolean isEviction() {
            return reason.equals(EVICTED);
        }
    }

    /** The facts about the node that a pod's status reports. */
    public record Host(List<String> addresses, BooleanSupplier supportsRecursiveReadOnly) {}

    public PodStatusGenerator(PodPlan.Situation situation, Host host, Optional<Ending> ending) {
        this.situation = situation;
        this.pod = situation.pod();
        this.host = host;
        this.ending = ending;
    }

    public PodStatus compute() {
        PodStatus before = pod.getStatus() == null ? new PodStatus() : pod.getStatus();
        if (situation.observed().isNothing() && PodPhase.isEndKnownToApi(pod)) {
            return before;
        }
        PodPhase outcome = outcome();
        PodPhase phase = phase(outcome, before);
        List<String> unfinishedInits = unfinishedInits();
        ContainerStatusGenerator view = new ContainerStatusGenerator(
                situation, unfinishedInits.isEmpty(), phase.isFinal(), host.supportsRecursiveReadOnly());
        PodStatus status = new PodStatusBuilder()
                .withObservedGeneration(pod.getMetadata().getGeneration())
                .withPhase(phase.text())
                .withStartTime(
                        requireNonNullElse(before.getStartTime(), ContainerStatusGenerator.text(situation.now())))
                .withHostIP(host.addresses().getFirst())
                .withHostIPs(host.addresses().stream().map(HostIP::new).toList())
                .withQosClass(QosClass.of(pod).text())
                .withInitContainerStatuses(view.initContainers(before))
                .withContainerStatuses(view.containers(before))
                .withEphemeralContainerStatuses(view.ephemeralContainers(before))
                .withPodIPs(addresses(before, phase).stream().map(PodIP::new).toList())
                .build();
        status.getPodIPs().stream().findFirst().ifPresent(first -> status.setPodIP(first.getIp()));
        status.setConditions(new PodConditions(situation, outcome).of(status, unfinishedInits, ending));
        if (ending.isPresent() && phase == PodPhase.FAILED) {
            status.setReason(ending.get().reason());
            status.setMessage(ending.get().message());
        } else if (phase.text().equals(before.getPhase())) {
            status.setReason(before.getReason());
            status.setMessage(before.getMessage());
        }
        return status;
    }

    /**
     * Returns the phase that the pod's containers lead to. A pod that the kubelet terminates has failed, unless it was preempted and all
     * its containers exited with 0.
     */
    private PodPhase outcome() {
        if (ending.isEmpty()) {
            return PodPhase.of(situation);
        }
        boolean succeeded = ending.get().equals(Ending.PREEMPTED)
                && pod.getSpec().getContainers().stream()
                        .allMatch(container -> situation
                                .observed()
                                .latest(container.getName())
                                .filter(ObservedContainer::succeeded)
                                .isPresent());
        return succeeded ? PodPhase.SUCCEEDED : PodPhase.FAILED;
    }

    /**
     * Returns the phase to report. A terminal phase never changes and releases the pod's resources to the scheduler, so it is reported
     * only after all containers have stopped. A node shutdown is reported at once, because there may be no later chance.
     */
    private PodPhase phase(PodPhase outcome, PodStatus before) {
        if (PodPhase.isOver(before)) {
            return PodPhase.SUCCEEDED.text().equals(before.getPhase()) ? PodPhase.SUCCEEDED : PodPhase.FAILED;
        }
        if (ending.filter(Ending.NODE_SHUTDOWN::equals).isPresent()) {
            return PodPhase.FAILED;
        }
        if (!situation.observed().hasRunningContainers()) {
            return situation.intent() instanceof DesiredState.Delete && !outcome.isFinal() ? PodPhase.FAILED : outcome;
        }
        if (outcome.isFinal()) {
            return PodPhase.hasBegun(situation) ? PodPhase.RUNNING : PodPhase.PENDING;
        }
        return outcome;
    }

    private List<String> addresses(PodStatus before, PodPhase phase) {
        if (Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            return situation.observed().sandboxes().isEmpty() ? List.of() : host.addresses();
        }
        List<String> current = situation.observed().currentSandbox().stream()
                .flatMap(sandbox -> sandbox.addresses().stream())
                .toList();
        boolean over = phase.isFinal() || !(situation.intent() instanceof DesiredState.Run);
        if (current.isEmpty() && over && before.getPodIPs() != null) {
            return before.getPodIPs().stream().map(PodIP::getIp).toList();
        }
        return current;
    }

    /** Returns the init containers that still block the main containers. */
    private List<String> unfinishedInits() {
        boolean begun = PodPhase.hasBegun(situation);
        return pod.getSpec().getInitContainers().stream()
                .filter(init -> {
                    Optional<ObservedContainer> latest = situation.observed().latest(init.getName());
                    if (PodPhase.isSidecar(init)) {
                        return !begun
                                && latest.filter(situation.note(init.getName())::isStarted)
                                        .isEmpty();
                    }
                    return !begun && latest.filter(ObservedContainer::succeeded).isEmpty();
                })
                .map(Container::getName)
                .toList();
    }
}
