package io.kvorum.kubelet.cgroup;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.client.objects.ContainerTotals;
import io.kvorum.kubelet.desired.ResourceAmounts;
import io.kvorum.kubelet.linux.HugePages;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Computes limits in bytes for every huge page size of the host. A size that was not requested has the limit zero.
 *
 * @param capacityKibibytes by resource name
 */
record HugePageLimits(SortedMap<String, Long> capacityKibibytes) {
    SortedMap<String, Long> ofNode() {
        return forEachSize(resource -> capacityKibibytes.getOrDefault(resource, 0L) << 10);
    }

    SortedMap<String, Long> ofPod(Pod pod) {
        return forEachSize(
                resource -> limit(pod.getSpec().getResources(), resource).orElseGet(() -> ofContainers(pod, resource)));
    }

    /** Returns the container's huge page limits. A container without its own limit shares the pod-level limit. */
    SortedMap<String, Long> ofContainer(Pod pod, Container container) {
        return forEachSize(resource -> limit(container.getResources(), resource)
                .or(() -> limit(pod.getSpec().getResources(), resource))
                .orElse(0L));
    }

    private static long ofContainers(Pod pod, String resource) {
        return ContainerTotals.peak(
                pod.getSpec(), each -> limit(each.getResources(), resource).orElse(0L), 0L, Long::sum, Long::max);
    }

    private static Optional<Long> limit(@Nullable ResourceRequirements resources, String resource) {
        if (resources == null || resources.getLimits() == null) {
            return Optional.empty();
        }
        return Optional.<Quantity>ofNullable(resources.getLimits().get(resource))
                .map(ResourceAmounts::whole);
    }

    private SortedMap<String, Long> forEachSize(ToLongFunction<String> bytes) {
        SortedMap<String, Long> limits = new TreeMap<>();
        capacityKibibytes.keySet().forEach(name -> limits.put(HugePages.kernelSize(name), bytes.applyAsLong(name)));
        return limits;
    }
}
