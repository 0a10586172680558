package io.kvorum.controllers.endpoints;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.kvorum.client.objects.PodState;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** One pod of a Service, with the Service's ports resolved for that pod. Immutable. */
record PodEndpoint(Pod pod, List<Port> ports) {
    /** A port that the pod listens on. */
    record Port(String name, String protocol, int number, Optional<String> appProtocol) {}

    PodEndpoint {
        ports = List.copyOf(ports);
    }

    /** Returns true if the pod has an IP address and has not finished. */
    static boolean counts(Pod pod) {
        return !PodState.isFinished(pod)
                && pod.getStatus() != null
                && pod.getStatus().getPodIP() != null
                && !pod.getStatus().getPodIP().isEmpty();
    }

    /** Only the API server of a test cluster accepts such a pod in endpoints. */
    static boolean hasLoopbackAddress(Pod pod) {
        return addresses(pod).anyMatch(IpNetwork::isLoopback);
    }

    private static Stream<IpNetwork> addresses(Pod pod) {
        return Stream.concat(
                        Stream.ofNullable(pod.getStatus().getPodIP()),
                        pod.getStatus().getPodIPs().stream().map(PodIP::getIp))
                .filter(Objects::nonNull)
                .flatMap(address -> IpNetwork.address(address).stream());
    }

    /** Omits the named ports that the pod does not have. */
    static PodEndpoint of(Service service, Pod pod) {
        List<Port> ports = new ArrayList<>();
        List<ServicePort> wanted = service.getSpec().getPorts();
        for (ServicePort port : wanted) {
            String protocol = OptionalFields.or(port.getProtocol(), "TCP");
            number(port, protocol, pod)
                    .ifPresent(number -> ports.add(new Port(
                            OptionalFields.or(port.getName(), ""),
                            protocol,
                            number,
                            Optional.ofNullable(port.getAppProtocol()))));
        }
        return new PodEndpoint(pod, ports);
    }

    private static OptionalInt number(ServicePort port, String protocol, Pod pod) {
        var target = port.getTargetPort();
        if (target == null) {
            return OptionalInt.of(port.getPort());
        }
        if (target.getIntVal() != null) {
            return OptionalInt.of(target.getIntVal() == 0 ? port.getPort() : target.getIntVal());
        }
        String name = target.getStrVal();
        if (name == null || name.isEmpty()) {
            return OptionalInt.of(port.getPort());
        }
        Stream<ContainerPort> sidecars = pod.getSpec().getInitContainers().stream()
                .filter(container -> "Always".equals(container.getRestartPolicy()))
                .flatMap(container -> container.getPorts().stream());
        return Stream.concat(
                        pod.getSpec().getContainers().stream().flatMap(container -> container.getPorts().stream()),
                        sidecars)
                .filter(known ->
                        name.equals(known.getName()) && protocol.equals(OptionalFields.or(known.getProtocol(), "TCP")))
                .mapToInt(ContainerPort::getContainerPort)
                .findFirst();
    }

    /** Returns the pod's address in the given family, {@code IPv4} or {@code IPv6}. Omits one that would make all endpoints invalid. */
    Optional<String> address(String family) {
        return addresses(pod)
                .filter(address -> (address.isUnicastBeyondHost() || address.isLoopback())
                        && address.isIpv4() != family.equals("IPv6"))
                .map(IpNetwork::addressText)
                .findFirst();
    }

    static ObjectReference reference(Pod pod) {
        ObjectReference reference = new ObjectReference();
        reference.setKind("Pod");
        reference.setNamespace(pod.getMetadata().getNamespace());
        reference.setName(pod.getMetadata().getName());
        reference.setUid(pod.getMetadata().getUid());
        return reference;
    }
}
