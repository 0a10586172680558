package io.kvorum.kubelet.admission;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.kvorum.client.objects.ContainerTotals;
import io.kvorum.kubelet.desired.ResourceAmounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The resources and host ports that a pod occupies on its node. Immutable.
 *
 * @param requests by resource name; CPU in millicores
 */
public record PodDemand(Map<String, Long> requests, List<HostPort> ports) {
    public static final String CPU = "cpu";
    public static final String MEMORY = "memory";
    static final String PODS = "pods";

    public PodDemand {
        requests = Collections.unmodifiableSortedMap(new TreeMap<>(requests));
        ports = List.copyOf(ports);
    }

    /** A port on one address of the node, or on all of them. */
    public record HostPort(String address, String protocol, int port) {
        private static final String ALL_ADDRESSES = "0.0.0.0";

        static HostPort of(ContainerPort port) {
            String address = port.getHostIP() == null || port.getHostIP().isEmpty() ? ALL_ADDRESSES : port.getHostIP();
            return new HostPort(address, Objects.requireNonNullElse(port.getProtocol(), "TCP"), port.getHostPort());
        }

        boolean conflictsWith(HostPort other) {
            return port == other.port
                    && protocol.equals(other.protocol)
                    && (address.equals(other.address)
                            || address.equals(ALL_ADDRESSES)
                            || other.address.equals(ALL_ADDRESSES));
        }
    }

    /** Counts as the scheduler does: the larger of the running containers and any init step, plus the overhead. */
    public static PodDemand of(Pod pod) {
        PodSpec spec = pod.getSpec();
        Map<String, Long> total = new TreeMap<>(ContainerTotals.<Map<String, Long>>peak(
                spec, container -> requests(container), Map.of(), merging(Long::sum), merging(Math::max)));
        total.putAll(
                amounts(spec.getResources() == null ? null : spec.getResources().getRequests()));
        merge(total, amounts(spec.getOverhead()), Long::sum);
        total.put(PODS, 1L);
        List<Container> longRunning = new ArrayList<>(spec.getContainers());
        spec.getInitContainers().stream()
                .filter(init -> "Always".equals(init.getRestartPolicy()))
                .forEach(longRunning::add);
        return new PodDemand(total, hostPorts(longRunning));
    }

    /** The demand of these pods together. */
    public static PodDemand sum(List<PodDemand> pods) {
        Map<String, Long> total = new TreeMap<>();
        pods.forEach(pod -> merge(total, pod.requests, Long::sum));
        return new PodDemand(
                total, pods.stream().flatMap(pod -> pod.ports.stream()).toList());
    }

    /** The demand that remains when these pods have released their resources. Their host ports stay occupied. */
    PodDemand withoutRequestsOf(List<Pod> pods) {
        Map<String, Long> rest = new TreeMap<>(requests);
        pods.forEach(pod -> of(pod).requests.forEach((name, amount) -> rest.merge(name, -amount, Long::sum)));
        return new PodDemand(rest, ports);
    }

    public long request(String resource) {
        return requests.getOrDefault(resource, 0L);
    }

    private static List<HostPort> hostPorts(List<Container> containers) {
        return containers.stream()
                .flatMap(container -> container.getPorts().stream())
                .filter(port -> port.getHostPort() != null && port.getHostPort() > 0)
                .map(HostPort::of)
                .toList();
    }

    /**
     * Returns the container's requests. A missing request defaults to the limit, because the API server has not applied defaults to
     * static pods.
     */
    private static Map<String, Long> requests(Container container) {
        ResourceRequirements resources =
                Objects.requireNonNullElseGet(container.getResources(), ResourceRequirements::new);
        Map<String, Long> requests = amounts(resources.getLimits());
        requests.putAll(amounts(resources.getRequests()));
        return requests;
    }

    static Map<String, Long> amounts(@Nullable Map<String, Quantity> quantities) {
        Map<String, Long> amounts = new TreeMap<>();
        if (quantities != null) {
            quantities.forEach((name, quantity) -> amounts.put(
                    name, name.equals(CPU) ? ResourceAmounts.milli(quantity) : ResourceAmounts.whole(quantity)));
        }
        return amounts;
    }

    private static BinaryOperator<Map<String, Long>> merging(BinaryOperator<Long> how) {
        return (one, other) -> {
            Map<String, Long> merged = new TreeMap<>(one);
            merge(merged, other, how);
            return merged;
        };
    }

    private static void merge(Map<String, Long> into, Map<String, Long> amounts, BinaryOperator<Long> how) {
        amounts.forEach((name, amount) -> into.merge(name, amount, how));
    }
}
