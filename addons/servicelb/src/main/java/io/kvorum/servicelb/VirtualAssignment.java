package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.client.objects.AgentAddresses;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.servicelb.PortAssignment.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Assigns the pool's virtual IPs of one IP family. A Service gets the address it requests; otherwise, if it has our load balancer class, its current
 * address or a free one. Services with different ports may share an address. Single-use and not thread-safe.
 */
final class VirtualAssignment {
    /** The {@code spec.loadBalancerClass} of a Service that requests any address from the pool. */
    static final String CLASS = "kvorum.io/virtual-ip";
    /** The annotations with which kube-vip and MetalLB users request addresses. */
    private static final List<String> ANNOTATIONS =
            List.of("kube-vip.io/loadbalancerIPs", "metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs");

    private final LoadBalancerSettings offer;
    private final AddressPool pool;
    private final PortHolders holders;
    /**
     * Node addresses that are in the pool by mistake. Claiming one would disconnect its node. An agent can report any address, so its
     * addresses count only while no Service has them.
     */
    private final Set<String> ofNodes = new HashSet<>();

    /** The addresses that Services have or request. */
    private final Set<String> taken = new HashSet<>();

    /** @param services all Services, so that an address that one Service requests is never assigned to another Service */
    VirtualAssignment(
            LoadBalancerSettings offer,
            IpFamily family,
            List<Node> nodes,
            List<Service> services,
            PortHolders holders) {
        this.offer = offer;
        this.pool = offer.pool().in(family);
        this.holders = holders;
        nodes.forEach(node -> ofNodes.addAll(NodeAddresses.ofServer(node)));
        services.forEach(service -> present(service).ifPresent(taken::add));
        nodes.stream()
                .flatMap(node -> NodeClaims.addresses(node).stream())
                .filter(address -> !taken.contains(address))
                .forEach(ofNodes::add);
        services.forEach(service -> named(pool, service).ifPresent(taken::add));
    }

    /** Returns the virtual IPs of a Service that uses the pool. Other Services have node addresses, which may be in the pool by mistake. */
    static Stream<String> inStatus(AddressPool pool, Service service) {
        if (!PortAssignment.isBalanced(service) || !isMeant(pool, service)) {
            return Stream.empty();
        }
        Set<String> ofAgents = AgentAddresses.of(service);
        return PortAssignment.addresses(service).stream()
                .filter(Objects::nonNull)
                .filter(pool::contains)
                .filter(address -> !ofAgents.contains(address));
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
                .flatMap(text -> IpNetwork.address(text.strip()).stream())
                .map(IpNetwork::addressText)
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
        if (offer.virtualAddresses().contains(address.get())
                && NodePort.allOf(service).stream()
                        .anyMatch(port -> offer.portsOfNodes().contains(port.number()))) {
            return rejection("the control plane uses a port of the Service on " + address.get());
        }
        taken.add(address.get());
        Optional<HostPorts.Taken> busy = holders.assign(PortHolders.virtual(address.get()), service);
        if (busy.isPresent()) {
            return rejection("%s uses port %s of %s"
                    .formatted(busy.get().holder(), busy.get().port(), address.get()));
        }
        return new Outcome(List.of(address.get()), Optional.empty());
    }

    private static Outcome rejection(String why) {
        return new Outcome(List.of(), Optional.of("no load balancer: " + why));
    }

    /** Returns the virtual IP that the Service has and can keep. */
    Optional<String> present(Service service) {
        return inStatus(offer.pool(), service)
                .filter(pool::contains)
                .filter(address -> !ofNodes.contains(address)
                        && named(pool, service).orElse(address).equals(address))
                .findFirst();
    }

    private Optional<String> free() {
        return pool.addresses().filter(this::isFree).findFirst();
    }

    private boolean isFree(String address) {
        return !taken.contains(address) && !ofNodes.contains(address);
    }
}
