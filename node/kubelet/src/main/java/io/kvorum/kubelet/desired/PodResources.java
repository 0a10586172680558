package io.kvorum.kubelet.desired;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.client.objects.ContainerTotals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Computes the requests and limits of a pod and of its containers. {@code spec.resources} overrides the sum of the containers. Pure. */
public final class PodResources {
    private final PodSpec spec;
    private final ResourceAmounts declared;
    private final ResourceAmounts overhead;

    public PodResources(Pod pod) {
        this.spec = pod.getSpec();
        this.declared = ResourceAmounts.of(spec.getResources());
        this.overhead = overhead(spec.getOverhead());
    }

    private static ResourceAmounts overhead(Map<String, Quantity> amounts) {
        ResourceRequirements both = new ResourceRequirements();
        both.setLimits(Optional.ofNullable(amounts).orElse(Map.of()));
        return ResourceAmounts.of(both);
    }

    /**
     * Returns the requests and limits of the pod's cgroup, including overhead. Container limits apply only if every container has a
     * limit.
     */
    public ResourceAmounts total() {
        ResourceAmounts sum = sumOfContainers().under(declared);
        return sum.plus(overhead)
                .withLimits(
                        sum.cpuLimitMilli() == 0 ? 0 : sum.cpuLimitMilli() + overhead.cpuLimitMilli(),
                        sum.memoryLimit() == 0 ? 0 : sum.memoryLimit() + overhead.memoryLimit());
    }

    private ResourceAmounts sumOfContainers() {
        ResourceAmounts sum = ContainerTotals.peak(
                spec, ResourceAmounts::of, ResourceAmounts.NONE, ResourceAmounts::plus, ResourceAmounts::max);
        List<ResourceAmounts> all = Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream())
                .map(ResourceAmounts::of)
                .toList();
        return sum.withLimits(
                all.stream().allMatch(each -> each.cpuLimitMilli() > 0) ? sum.cpuLimitMilli() : 0,
                all.stream().allMatch(each -> each.memoryLimit() > 0) ? sum.memoryLimit() : 0);
    }

    /**
     * Returns the requests and limits of a container. A container without a limit gets the pod's limit, because runtimes such as the JVM
     * read the limit from their own cgroup.
     */
    public ResourceAmounts of(Container container) {
        ResourceAmounts own = ResourceAmounts.of(container);
        long cpuLimit = own.cpuLimitMilli() > 0 ? own.cpuLimitMilli() : declared.cpuLimitMilli();
        boolean requestsCpu = own.cpuRequestMilli() > 0
                || (container.getResources() != null
                        && container.getResources().getRequests().containsKey("cpu"));
        return new ResourceAmounts(
                requestsCpu ? own.cpuRequestMilli() : cpuLimit,
                cpuLimit,
                own.memoryRequest(),
                own.memoryLimit() > 0 ? own.memoryLimit() : declared.memoryLimit());
    }

    /**
     * Returns the memory request that determines a container's OOM score. It includes the container's share of the amount by which the
     * pod's request exceeds the requests of its containers. A sidecar counts as requesting at least as much as the smallest regular
     * container, so that the kernel does not kill the sidecar first.
     */
    public long memoryRequestOf(Container container) {
        List<Container> inits = spec.getInitContainers();
        List<Container> mains = spec.getContainers();
        long ofContainers = sumOfContainers().memoryRequest();
        long spare = Math.max(0, declared.memoryRequest() - ofContainers);
        boolean isSidecar = "Always".equals(container.getRestartPolicy()) && inits.contains(container);
        long least = isSidecar
                ? mains.stream()
                        .mapToLong(each -> ResourceAmounts.of(each).memoryRequest())
                        .min()
                        .orElse(0)
                : 0;
        return Math.max(least, ResourceAmounts.of(container).memoryRequest()) + spare / (inits.size() + mains.size());
    }
}
