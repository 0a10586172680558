package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.servicelb.PortAssignment.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Assigns virtual IPs from the pool. A Service gets the address it requests; otherwise, if it has our load balancer class, its current
 * address or a free one. Services with different ports may share an address. Single-use and not thread-safe.
 */
final class VirtualAssignment {
    /** The {@code spec.loadBalancerClass} of a Service that requests any address from the pool. */
    static final String CLASS = "kvorum.io/virtual-ip";
    /** The annotations with which kube-vip and MetalLB users request addresses. */
    private static final List<String> ANNOTATIONS =
            List.of("kube-vip.io/loadbalancerIPs", "metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs");

    private final AddressPool pool;
    /** Node addresses that are in the pool by mistake. Claiming one would disconnect its node. */
    private final Set<String> ofNodes;
    /** The Service that uses each port, by address. */
    private final Map<String, Map<NodePort, String>> taken = new HashMap<>();

    /** @param services all Services, so that an address that one Service requests is never assigned to another Service */
    VirtualAssignment(AddressPool pool, List<Node> nodes, List<Service> services) {
        this.pool = pool;
        this.ofNodes = nodes.stream()
                .filter(node -> node.getStatus() != null)
                .flatMap(node -> Optional.ofNullable(node.getStatus().getAddresses()).orElse(List.of()).stream())
                .map(NodeAddress::getAddress)
                .filter(pool::contains)
                .collect(Collectors.toSet());
        services.forEach(service -> named(pool, service).ifPresent(address -> taken.put(address, new HashMap<>())));
    }

    static boolean isOfClass(Service service) {
        return CLASS.equals(service.getSpec().getLoadBalancerClass());
    }

    /** Returns true if the Service gets a virtual IP instead of node addresses. */
    static boolean isMeant(AddressPool pool, Service service) {
        return isOfClass(service) || named(pool, service).isPresent();
    }

    /** The requested address, if it is in the pool. Other requests are ignored, as in K3s. */
    private static Optional<String> named(AddressPool pool, Service service) {
        Map<String, String> annotations =
                Optional.ofNullable(service.getMetadata().getAnnotations()).orElse(Map.of());
        return Stream.concat(
                        ANNOTATIONS.stream().map(annotations::get),
                        Stream.of(Optional.ofNullable(service.getSpec().getLoadBalancerIP())
                                .orElse("")))
                .filter(Objects::nonNull)
                .flatMap(text -> Stream.of(text.split(",", -1)))
                .map(String::strip)
                .filter(pool::contains)
                .findFirst();
    }

    Outcome serve(Service service) {
        if ("Local".equals(service.getSpec().getExternalTrafficPolicy())) {
            return rejection(
                    "a virtual IP is held by one server, which may not run the pods; set externalTrafficPolicy to Cluster");
        }
        Optional<String> named = named(pool, service);
        if (named.filter(ofNodes::contains).isPresent()) {
            return rejection(
                    "%s is a node's address; remove it from --virtual-ip-pool on the servers".formatted(named.get()));
        }
        Optional<String> address = named.or(() -> present(service)).or(this::free);
        if (address.isEmpty()) {
            return rejection(
                    pool.isEmpty()
                            ? "no virtual IPs are configured; start the servers with --virtual-ip-pool"
                            : "all addresses of --virtual-ip-pool are in use");
        }
        Map<NodePort, String> ports = taken.computeIfAbsent(address.get(), each -> new HashMap<>());
        List<NodePort> wanted = service.getSpec().getPorts().stream()
                .map(port -> NodePort.of(port.getProtocol(), port.getPort()))
                .toList();
        Optional<NodePort> busy = wanted.stream().filter(ports::containsKey).findFirst();
        if (busy.isPresent()) {
            return rejection("%s uses port %s of %s".formatted(ports.get(busy.get()), busy.get(), address.get()));
        }
        wanted.forEach(port -> ports.put(port, HostPorts.holder(service)));
        return new Outcome(List.of(address.get()), Optional.empty());
    }

    private static Outcome rejection(String why) {
        return new Outcome(List.of(), Optional.of("no load balancer: " + why));
    }

    private Optional<String> present(Service service) {
        return PortAssignment.addresses(service).stream()
                .filter(Objects::nonNull)
                .filter(pool::contains)
                .filter(this::isFree)
                .findFirst();
    }

    private Optional<String> free() {
        return pool.addresses().filter(this::isFree).findFirst();
    }

    private boolean isFree(String address) {
        return !taken.containsKey(address) && !ofNodes.contains(address);
    }
}
