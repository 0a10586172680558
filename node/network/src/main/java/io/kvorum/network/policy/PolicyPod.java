package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.objects.PodCidrOwners;
import io.kvorum.client.objects.PodState;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.RuleValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A pod with its own IP address, as network policies see it. Immutable.
 *
 * @param ports the numbers of its named ports
 */
record PolicyPod(
        String namespace, Map<String, String> labels, String address, SortedMap<PortName, Integer> ports, String node) {

    /** @param protocol in lower case */
    record PortName(String protocol, String name) implements Comparable<PortName> {
        @Override
        public int compareTo(PortName other) {
            int byProtocol = protocol.compareTo(other.protocol);
            return byProtocol == 0 ? name.compareTo(other.name) : byProtocol;
        }
    }

    PolicyPod {
        labels = Map.copyOf(labels);
        ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
    }

    /** Empty if the pod has no address yet, has released it, or uses the host network. */
    static Optional<PolicyPod> of(Pod pod, IpFamily family) {
        return pod.getStatus() == null
                ? Optional.empty()
                : family.first(addresses(pod)).flatMap(address -> of(pod, address));
    }

    /** Uses an address that may not be in the pod's status yet. */
    static Optional<PolicyPod> of(Pod pod, String address) {
        if (PodState.isFinished(pod) || Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            return Optional.empty();
        }
        return Optional.of(new PolicyPod(
                pod.getMetadata().getNamespace(),
                Optional.ofNullable(pod.getMetadata().getLabels()).orElse(Map.of()),
                address,
                ports(pod),
                Optional.ofNullable(pod.getSpec().getNodeName()).orElse("")));
    }

    /** Returns true if the pod's node reports an address that would give another node's pod the permissions of this pod. */
    boolean hasAddressOfAnotherNode(PodCidrOwners owners) {
        return IpNetwork.address(address)
                .flatMap(owners::of)
                .filter(owner -> !owner.equals(node))
                .isPresent();
    }

    private static List<String> addresses(Pod pod) {
        List<String> all = new ArrayList<>();
        Optional.ofNullable(pod.getStatus().getPodIP()).ifPresent(all::add);
        pod.getStatus().getPodIPs().forEach(each -> all.add(each.getIp()));
        return RuleValues.addresses(all);
    }

    private static SortedMap<PortName, Integer> ports(Pod pod) {
        SortedMap<PortName, Integer> ports = new TreeMap<>();
        List<Container> containers = new ArrayList<>(pod.getSpec().getContainers());
        pod.getSpec().getInitContainers().stream()
                .filter(each -> "Always".equals(each.getRestartPolicy()))
                .forEach(containers::add);
        for (Container container : containers) {
            for (ContainerPort port : container.getPorts()) {
                if (port.getName() != null && RuleValues.isPort(port.getContainerPort())) {
                    ports.putIfAbsent(
                            new PortName(protocol(port.getProtocol()), port.getName()), port.getContainerPort());
                }
            }
        }
        return ports;
    }

    static String protocol(@Nullable String written) {
        return written == null ? "tcp" : written.toLowerCase(Locale.ROOT);
    }
}
