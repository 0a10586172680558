package io.kvorum.network;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@code hostPort} of a running pod, with values that are safe in rules.
 *
 * @param hostAddress empty for all addresses of the node
 */
public record HostPort(String protocol, Optional<String> hostAddress, int port, String podAddress, int podPort) {

    /** Returns the pod's valid host ports in the family of the address. A pod on the host network binds its ports itself. */
    static List<HostPort> of(Pod pod, String podAddress) {
        PodSpec spec = pod.getSpec();
        if (spec == null || Boolean.TRUE.equals(spec.getHostNetwork())) {
            return List.of();
        }
        return Stream.concat(Stream.ofNullable(spec.getContainers()), Stream.ofNullable(spec.getInitContainers()))
                .flatMap(List::stream)
                .flatMap(container -> Stream.ofNullable(container.getPorts()).flatMap(List::stream))
                .filter(port -> RuleValues.isPort(port.getHostPort()) && RuleValues.isPort(port.getContainerPort()))
                .flatMap(port -> parse(port, podAddress).stream())
                .toList();
    }

    private static Optional<HostPort> parse(ContainerPort port, String podAddress) {
        IpFamily family = IpFamily.of(podAddress);
        String written =
                port.getHostIP() == null || port.getHostIP().isEmpty() ? family.anyAddress() : port.getHostIP();
        Optional<String> address =
                IpNetwork.address(written).map(IpNetwork::addressText).filter(family::includes);
        return RuleValues.protocol(port.getProtocol())
                .filter(_ -> address.isPresent())
                .map(protocol -> new HostPort(
                        protocol,
                        address.filter(text -> !text.equals(family.anyAddress())),
                        port.getHostPort(),
                        podAddress,
                        port.getContainerPort()));
    }
}
