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
 * Which Service has which address of the pool: the one it names, else, if it is of our class, the one it has, else a free
 * one. Several Services may name one address, with ports of their own. One use, by one thread.
 */
final class VirtualAssignment {
    /** {@code spec.loadBalancerClass} of a Service that wants any address of the pool. */
    static final String CLASS = "kvorum.io/virtual-ip";
    /** In which kube-vip and MetalLB have the addresses that a Service wants. */
    private static final List<String> ANNOTATIONS =
            List.of("kube-vip.io/loadbalancerIPs", "metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs");

    private final AddressPool pool;
    /** Nodes' own addresses that are in the pool by mistake: whoever took one would cut its node off. */
    private final Set<String> ofNodes;
    /** Who has a port, by address. */
    private final Map<String, Map<NodePort, String>> taken = new HashMap<>();

    /** @param services all of them, whose wishes no other Service's choice may take away */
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

    /** Whether the Service is to have a virtual address instead of those of nodes. */
    static boolean isMeant(AddressPool pool, Service service) {
        return isOfClass(service) || named(pool, service).isPresent();
    }

    /** What the Service names, if the pool has it; K3s takes no notice of these wishes, and of others neither do we. */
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
            return refusal(
                    "a virtual IP is held by one server, which may not run the pods; set externalTrafficPolicy to Cluster");
        }
        Optional<String> named = named(pool, service);
        if (named.filter(ofNodes::contains).isPresent()) {
            return refusal(
                    "%s is a node's address; remove it from --virtual-ip-pool on the servers".formatted(named.get()));
        }
        Optional<String> address = named.or(() -> present(service)).or(this::free);
        if (address.isEmpty()) {
            return refusal(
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
            return refusal("%s uses port %s of %s".formatted(ports.get(busy.get()), busy.get(), address.get()));
        }
        wanted.forEach(port -> ports.put(port, HostPorts.holder(service)));
        return new Outcome(List.of(address.get()), Optional.empty());
    }

    private static Outcome refusal(String why) {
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
