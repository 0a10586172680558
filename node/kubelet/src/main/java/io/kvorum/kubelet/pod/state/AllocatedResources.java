package io.kvorum.kubelet.pod.state;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.kubelet.desired.ResourceAmounts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The requests and limits allocated to a pod's containers, by container name. Values that are missing here are taken from the pod's
 * spec.
 */
public record AllocatedResources(Map<String, ResourceRequirements> byContainer) {
    public AllocatedResources {
        byContainer = Map.copyOf(byContainer);
    }

    public static AllocatedResources wantedBy(Pod pod) {
        return of(pod, container -> Optional.of(resourcesOf(container)));
    }

    /** From the pod's status, so that a restarted kubelet resumes from it; otherwise from the spec. */
    public static AllocatedResources publishedFor(Pod pod) {
        return of(pod, container -> published(pod, container.getName()).or(() -> Optional.of(resourcesOf(container))));
    }

    public static AllocatedResources of(Pod pod, Function<Container, Optional<ResourceRequirements>> resources) {
        Map<String, ResourceRequirements> byContainer = new TreeMap<>();
        PodPhase.containersAndInits(pod)
                .forEach(container ->
                        resources.apply(container).ifPresent(each -> byContainer.put(container.getName(), each)));
        return new AllocatedResources(byContainer);
    }

    public static ResourceRequirements resourcesOf(Container container) {
        return Objects.requireNonNullElseGet(container.getResources(), ResourceRequirements::new);
    }

    private static Optional<ResourceRequirements> published(Pod pod, String container) {
        return Optional.ofNullable(pod.getStatus()).stream()
                .flatMap(status -> Stream.of(status.getContainerStatuses(), status.getInitContainerStatuses()))
                .flatMap(List::stream)
                .filter(status -> status.getName().equals(container))
                .map(ContainerStatus::getResources)
                .filter(Objects::nonNull)
                .findFirst();
    }

    /** Returns true if both have the same total CPU and memory. */
    public boolean equalAmounts(AllocatedResources other) {
        return byContainer.keySet().equals(other.byContainer.keySet())
                && byContainer.entrySet().stream()
                        .allMatch(each -> ResourceAmounts.of(each.getValue())
                                .equals(ResourceAmounts.of(other.byContainer.get(each.getKey()))));
    }

    /** Returns the pod with its resources replaced by these. */
    public Pod in(Pod pod) {
        return new PodBuilder(pod)
                .editSpec()
                .withInitContainers(in(pod.getSpec().getInitContainers()))
                .withContainers(in(pod.getSpec().getContainers()))
                .endSpec()
                .build();
    }

    private List<Container> in(List<Container> containers) {
        return containers.stream()
                .map(container -> Optional.ofNullable(byContainer.get(container.getName()))
                        .map(own -> new ContainerBuilder(container)
                                .withResources(own)
                                .build())
                        .orElse(container))
                .toList();
    }
}
