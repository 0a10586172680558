package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A pod as scheduling sees it; {@code spread} are its own topology spread constraints or the default ones. Immutable. */
record PodView(
        Pod pod,
        Resources requests,
        Resources assumed,
        List<HostPort> hostPorts,
        List<TopologySpreadConstraint> spread) {
    /** A port taken on the node itself. */
    record HostPort(String address, String protocol, int number) {
        boolean collidesWith(HostPort other) {
            boolean sameAddress = address.equals(other.address) || isAny() || other.isAny();
            return sameAddress && protocol.equals(other.protocol) && number == other.number;
        }

        private boolean isAny() {
            return address.equals("0.0.0.0");
        }
    }

    static PodView of(Pod pod) {
        List<TopologySpreadConstraint> spread = pod.getSpec().getTopologySpreadConstraints();
        return new PodView(pod, Resources.requestedBy(pod), Resources.assumedFor(pod), hostPorts(pod), spread);
    }

    PodView withSpread(List<TopologySpreadConstraint> constraints) {
        return new PodView(pod, requests, assumed, hostPorts, constraints);
    }

    private static List<HostPort> hostPorts(Pod pod) {
        return Stream.concat(
                        pod.getSpec().getContainers().stream(),
                        pod.getSpec().getInitContainers().stream()
                                .filter(container -> "Always".equals(container.getRestartPolicy())))
                .flatMap(container -> container.getPorts().stream())
                .filter(port -> port.getHostPort() != null && port.getHostPort() > 0)
                .map(PodView::hostPort)
                .toList();
    }

    private static HostPort hostPort(ContainerPort port) {
        String address = port.getHostIP() == null || port.getHostIP().isEmpty() ? "0.0.0.0" : port.getHostIP();
        return new HostPort(address, port.getProtocol() == null ? "TCP" : port.getProtocol(), port.getHostPort());
    }

    String uid() {
        return pod.getMetadata().getUid();
    }

    String namespace() {
        return pod.getMetadata().getNamespace();
    }

    Map<String, String> labels() {
        return pod.getMetadata().getLabels() == null
                ? Map.of()
                : pod.getMetadata().getLabels();
    }

    /** The node where lesser pods make room for this one. */
    Optional<String> nominatedNode() {
        return Optional.ofNullable(pod.getStatus())
                .map(PodStatus::getNominatedNodeName)
                .filter(name -> !name.isEmpty());
    }

    int priority() {
        return pod.getSpec().getPriority() == null ? 0 : pod.getSpec().getPriority();
    }

    /** The latest possible time for a pod that has not started. */
    Instant startTime() {
        return Optional.ofNullable(pod.getStatus())
                .map(PodStatus::getStartTime)
                .map(Instant::parse)
                .orElse(Instant.MAX);
    }

    Optional<Affinity> affinity() {
        return Optional.ofNullable(pod.getSpec().getAffinity());
    }

    List<PodAffinityTerm> requiredAffinity() {
        return affinity()
                .map(Affinity::getPodAffinity)
                .map(terms -> terms.getRequiredDuringSchedulingIgnoredDuringExecution())
                .orElse(List.of());
    }

    List<PodAffinityTerm> requiredAntiAffinity() {
        return affinity()
                .map(Affinity::getPodAntiAffinity)
                .map(terms -> terms.getRequiredDuringSchedulingIgnoredDuringExecution())
                .orElse(List.of());
    }
}
