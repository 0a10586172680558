package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.PodState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds node ports that are already in use by pods, host processes, or the node ports and external IPs of Services. */
final class HostPorts {
    private static final String SERVED_BY_K3S = "svccontroller.k3s.cattle.io/svcname";

    private static final String SERVICE = "Service ";
    private static final String LISTENING = "kvorum.io/listening-ports";

    private static final Pattern LISTENING_ENTRY = Pattern.compile("(TCP|UDP|SCTP)/(\\d{1,5})");

    /** More than a kubelet reports. */
    private static final int MAX_LISTENING_LENGTH = 4096;

    private HostPorts() {}

    /** @param holder the pod, process or Service that uses the port, for messages */
    record Taken(String node, NodePort port, String holder) {
        boolean isOfService() {
            return holder.startsWith(SERVICE);
        }
    }

    static boolean areIn(Pod pod) {
        for (Container container : pod.getSpec().getContainers()) {
            if (container.getPorts() != null && !container.getPorts().isEmpty()) {
                return ports(pod).findAny().isPresent();
            }
        }
        return false;
    }

    /** Returns true if the Service has node ports or external IPs. */
    static boolean areUsedBy(Service service) {
        return !Optional.ofNullable(service.getSpec().getExternalIPs())
                        .orElse(List.of())
                        .isEmpty()
                || Optional.ofNullable(service.getSpec().getPorts()).orElse(List.of()).stream()
                        .anyMatch(port -> port.getNodePort() != null && port.getNodePort() > 0);
    }

    /** Returns true for K3s's ServiceLB pods. */
    static boolean isOfK3s(@Nullable ObjectMeta metadata) {
        return metadata != null
                && Optional.ofNullable(metadata.getLabels()).orElse(Map.of()).containsKey(SERVED_BY_K3S);
    }

    /** Returns true for an object in kube-system, where only administrators and packaged components write. */
    static boolean isOfSystem(HasMetadata object) {
        return "kube-system".equals(object.getMetadata().getNamespace());
    }

    /** Returns true if the node reports its listening ports in a valid form. K3s agents report none. */
    static boolean arePublishedBy(Node node) {
        return listening(node).isPresent();
    }

    private static Optional<List<NodePort>> listening(Node node) {
        String text = Optional.ofNullable(node.getMetadata().getAnnotations())
                .orElse(Map.of())
                .get(LISTENING);
        if (text == null || text.length() > MAX_LISTENING_LENGTH) {
            return Optional.empty();
        }
        List<NodePort> ports = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            Matcher port = LISTENING_ENTRY.matcher(entry);
            if (port.matches()) {
                ports.add(NodePort.of(port.group(1), Integer.parseInt(port.group(2))));
            } else if (!entry.isEmpty()) {
                return Optional.empty();
            }
        }
        return Optional.of(ports);
    }

    /** The ports on which host processes listen, as reported by each node. */
    static List<Taken> ofNodes(List<Node> nodes) {
        return nodes.stream()
                .flatMap(node -> listening(node).orElse(List.of()).stream()
                        .map(port -> new Taken(node.getMetadata().getName(), port, "a process on the node")))
                .toList();
    }

    /**
     * The node ports of Services, and their ports on external IPs that belong to nodes. The external IPs of other namespaces do not take
     * the ports of a load balancer in kube-system, such as Traefik.
     */
    static List<Taken> ofServices(List<Service> services, List<Node> nodes) {
        Set<NodePort> ofSystem = services.stream()
                .filter(service -> isOfSystem(service) && PortAssignment.isBalanced(service))
                .flatMap(service -> NodePort.allOf(service).stream())
                .collect(Collectors.toSet());
        List<Taken> taken = new ArrayList<>();
        for (Service service : services) {
            for (Node node : nodes) {
                String name = node.getMetadata().getName();
                portsAt(node, service, isOfSystem(service) ? Set.of() : ofSystem)
                        .forEach(port -> taken.add(new Taken(name, port, holder(service))));
            }
        }
        return taken;
    }

    private static Stream<NodePort> portsAt(Node node, Service service, Set<NodePort> unavailable) {
        List<ServicePort> ports =
                Optional.ofNullable(service.getSpec().getPorts()).orElse(List.of());
        List<String> external =
                Optional.ofNullable(service.getSpec().getExternalIPs()).orElse(List.of());
        Stream<NodePort> ofNode = ports.stream()
                .filter(port -> port.getNodePort() != null && port.getNodePort() > 0)
                .map(port -> NodePort.of(port.getProtocol(), port.getNodePort()));
        return hasAnyOf(external, node)
                ? Stream.concat(ofNode, NodePort.allOf(service).stream().filter(port -> !unavailable.contains(port)))
                : ofNode;
    }

    static String holder(Service service) {
        return SERVICE + ObjectKey.of(service);
    }

    private static boolean hasAnyOf(List<String> addresses, Node node) {
        return !addresses.isEmpty() && NodeClaims.addresses(node).stream().anyMatch(addresses::contains);
    }

    static List<Taken> of(List<Pod> pods) {
        List<Taken> taken = new ArrayList<>();
        for (Pod pod : pods) {
            String node = pod.getSpec().getNodeName();
            if (node != null && !PodState.isFinished(pod) && !(isOfSystem(pod) && isOfK3s(pod.getMetadata()))) {
                String holder = "pod %s/%s"
                        .formatted(
                                pod.getMetadata().getNamespace(),
                                pod.getMetadata().getName());
                ports(pod)
                        .forEach(port -> taken.add(
                                new Taken(node, NodePort.of(port.getProtocol(), port.getHostPort()), holder)));
            }
        }
        return taken;
    }

    private static Stream<ContainerPort> ports(Pod pod) {
        return pod.getSpec().getContainers().stream()
                .map(Container::getPorts)
                .flatMap(ports -> Optional.ofNullable(ports).orElse(List.of()).stream())
                .filter(port -> port.getHostPort() != null && port.getHostPort() > 0);
    }
}
