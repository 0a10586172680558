package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.ServiceAddresses;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the nodes that serve each Service: ready nodes with suitable labels and taints on which its ports are free. A Service keeps
 * the ports it has; otherwise a Service in kube-system wins, and then the older one. Single-use and not thread-safe.
 */
final class PortAssignment {
    private static final String ENABLED = "svccontroller.k3s.cattle.io/enablelb";
    private static final String POOL = "svccontroller.k3s.cattle.io/lbpool";
    private static final String SERVICE_NAME = "kubernetes.io/service-name";
    /** The taints that K3s's ServiceLB tolerates, in addition to those for node conditions. */
    private static final Set<String> TOLERATED =
            Set.of("node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master", "CriticalAddonsOnly");

    private static final String OF_STATE = "node.kubernetes.io/";

    /**
     * The addresses of one Service.
     *
     * @param ofAgents the addresses that only agents report
     * @param obstacle the reason why some or all addresses are missing
     */
    record Outcome(List<String> addresses, Set<String> ofAgents, Optional<String> obstacle) {
        static final Outcome NONE = new Outcome(List.of(), Optional.empty());

        Outcome(List<String> addresses, Optional<String> obstacle) {
            this(addresses, Set.of(), obstacle);
        }
    }

    private final List<Node> nodes;
    private final boolean isByLabel;
    private final Map<ObjectKey, Set<String>> nodesOfEndpoints;
    private final LoadBalancerSettings offer;
    private final Map<IpFamily, VirtualAssignment> virtual = new EnumMap<>(IpFamily.class);
    private final PortHolders holders = new PortHolders();

    /** The internal addresses of the servers, which no agent contributes. */
    private final Set<String> serverAddresses;
    /** The ports assigned to Services, by node. */
    private final Map<String, List<NodePort>> served = new HashMap<>();

    /** @param services all candidate Services */
    PortAssignment(List<Node> all, List<EndpointSlice> slices, List<Service> services, LoadBalancerSettings offer) {
        this.offer = offer;
        for (IpFamily family : IpFamily.values()) {
            virtual.put(family, new VirtualAssignment(offer, family, all, services, holders));
        }
        this.serverAddresses = all.stream()
                .filter(NodeClaims::isServer)
                .flatMap(node -> NodeClaims.addresses(node, "InternalIP").stream())
                .collect(Collectors.toSet());
        this.nodes = all.stream()
                .filter(PortAssignment::isFit)
                .sorted(Comparator.comparing(PortAssignment::name))
                .toList();
        this.isByLabel =
                all.stream().anyMatch(node -> label(node.getMetadata(), ENABLED).isPresent());
        this.nodesOfEndpoints = nodesOfEndpoints(slices);
    }

    /** Returns true for a LoadBalancer Service that is not meant for another controller. */
    static boolean isBalanced(Service service) {
        return "LoadBalancer".equals(service.getSpec().getType())
                && isOurs(service)
                && service.getMetadata().getDeletionTimestamp() == null;
    }

    /**
     * Returns true if this controller handles the Service. A Service for another controller names that controller's load balancer class.
     */
    static boolean isOurs(Service service) {
        return service.getSpec().getLoadBalancerClass() == null || VirtualAssignment.isOfClass(service);
    }

    static boolean isLocal(Service service) {
        return "Local".equals(service.getSpec().getExternalTrafficPolicy());
    }

    static Optional<ObjectKey> serviceOf(EndpointSlice slice) {
        return label(slice.getMetadata(), SERVICE_NAME)
                .map(name -> new ObjectKey(slice.getMetadata().getNamespace(), name));
    }

    /** Returns true if two states of a node yield the same assignment and reservations. */
    static boolean areAlike(Node one, Node other) {
        return NodeState.isReady(one) == NodeState.isReady(other)
                && isFit(one) == isFit(other)
                && Objects.equals(
                        one.getMetadata().getLabels(), other.getMetadata().getLabels())
                && Objects.equals(
                        one.getMetadata().getAnnotations(), other.getMetadata().getAnnotations())
                && NodeClaims.addresses(one).equals(NodeClaims.addresses(other));
    }

    void take(HostPorts.Taken port) {
        holders.take(port);
    }

    /** Returns the ports that {@link #serve(List)} assigned. */
    Set<HostPorts.Taken> assigned() {
        return holders.assigned();
    }

    /** Assigns ports to the Services and returns the outcomes in assignment order. */
    Map<Service, Outcome> serve(List<Service> services) {
        Map<Service, Outcome> outcomes = new LinkedHashMap<>();
        services.stream()
                .filter(PortAssignment::isBalanced)
                .sorted(Comparator.comparing((Service service) -> !keepsAddress(service))
                        .thenComparing(service -> addresses(service).isEmpty())
                        .thenComparing(service -> !HostPorts.isOfSystem(service))
                        .thenComparing(service -> service.getMetadata().getCreationTimestamp())
                        .thenComparing(ObjectKey::of))
                .forEach(service -> outcomes.put(
                        service,
                        VirtualAssignment.isMeant(offer.pool(), service) ? serveVirtual(service) : serve(service)));
        return outcomes;
    }

    /** A dual-stack Service is served if one of its families has an address. */
    private Outcome serveVirtual(Service service) {
        List<Outcome> outcomes = ServiceAddresses.families(service).stream()
                .map(family -> Objects.requireNonNull(virtual.get(family)).serve(service))
                .toList();
        List<String> addresses = outcomes.stream()
                .flatMap(outcome -> outcome.addresses().stream())
                .toList();
        return addresses.isEmpty() ? outcomes.getFirst() : new Outcome(addresses, Optional.empty());
    }

    private boolean keepsAddress(Service service) {
        return VirtualAssignment.isMeant(offer.pool(), service)
                ? virtual.values().stream()
                        .anyMatch(each -> each.present(service).isPresent())
                : !addresses(service).isEmpty();
    }

    /** Returns the ports that are assigned to Services on the node. Call it after {@link #serve(List)}. */
    List<NodePort> servedAt(Node node) {
        return served.getOrDefault(name(node), List.of());
    }

    private Outcome serve(Service service) {
        List<NodePort> ports = NodePort.allOf(service);
        Optional<NodePort> ofNodes = ports.stream()
                .filter(port -> offer.portsOfNodes().contains(port.number()))
                .findFirst();
        if (ofNodes.isPresent()) {
            return new Outcome(
                    List.of(),
                    Optional.of("port %s is reserved for access to the nodes; use another port for the Service"
                            .formatted(ofNodes.get())));
        }
        List<IpFamily> families = ServiceAddresses.families(service);
        Set<String> addresses =
                new TreeSet<>(Comparator.comparingInt((String address) -> families.indexOf(IpFamily.of(address)))
                        .thenComparing(address ->
                                IpNetwork.address(address).orElseThrow().address()));
        Set<String> obstacles = new TreeSet<>();
        Set<String> trusted = new HashSet<>();
        Set<String> partial = new TreeSet<>();
        for (Node node : nodes) {
            if (isMeant(node, service)) {
                List<HostPorts.Taken> busy = holders.conflicts(name(node), service);
                busy.stream().limit(1).forEach(port -> obstacles.add(describe(port)));
                if (busy.isEmpty() || keepsOtherPorts(node, service, busy)) {
                    busy.forEach(port -> partial.add(describe(port)));
                    served.computeIfAbsent(name(node), _ -> new ArrayList<>())
                            .addAll(holders.assignFree(name(node), service));
                    List<String> ofNode = families.stream()
                            .filter(_ -> isOpen(node, service))
                            .flatMap(family -> address(node, family).stream())
                            .toList();
                    addresses.addAll(ofNode);
                    trusted.addAll(NodeClaims.isServer(node) ? ofNode : List.of());
                }
            }
        }
        if (!addresses.isEmpty()) {
            // Services on different nodes may share a port, but not on the virtual IP.
            offer.virtualAddresses().stream()
                    .filter(address -> families.contains(IpFamily.of(address)))
                    .filter(address -> isOpenAtServers(address, service)
                            && holders.assign(PortHolders.virtual(address), service)
                                    .isEmpty())
                    .forEach(trusted::add);
            addresses.addAll(trusted);
        }
        String why = obstacles.isEmpty()
                ? "no node is eligible for the Service or runs its pods"
                : String.join("; ", obstacles);
        return new Outcome(
                List.copyOf(addresses),
                addresses.stream().filter(address -> !trusted.contains(address)).collect(Collectors.toSet()),
                addresses.isEmpty()
                        ? Optional.of("no load balancer: " + why)
                        : partial.stream().findFirst().map("a port is not served: "::concat));
    }

    private static String describe(HostPorts.Taken port) {
        return "%s uses port %s of node %s".formatted(port.holder(), port.port(), port.node());
    }

    /**
     * Returns true if a port that was added to a running Service costs only that port. Against another Service it costs all, because
     * the service proxy could not tell which of the two holds the port.
     */
    private boolean keepsOtherPorts(Node node, Service service, List<HostPorts.Taken> busy) {
        return busy.size() < NodePort.allOf(service).size()
                && busy.stream().noneMatch(HostPorts.Taken::isOfService)
                && ServiceAddresses.families(service).stream()
                        .flatMap(family -> address(node, family).stream())
                        .anyMatch(addresses(service)::contains);
    }

    /**
     * Returns true if the Service is reachable at the servers' virtual IP. Any server may take over the virtual IP, so a Service with
     * the Local traffic policy needs pods on all servers. Once the Service has the address, it keeps the address while a server
     * restarts.
     */
    private boolean isOpenAtServers(String virtualAddress, Service service) {
        Stream<Node> servers = nodes.stream().filter(NodeClaims::isServer);
        return addresses(service).contains(virtualAddress)
                ? servers.anyMatch(node -> isOpen(node, service))
                : servers.allMatch(node -> isOpen(node, service));
    }

    private boolean isMeant(Node node, Service service) {
        if (isByLabel) {
            Optional<String> pool = label(service.getMetadata(), POOL);
            if (!label(node.getMetadata(), ENABLED).equals(Optional.of("true"))
                    || (pool.isPresent() && !pool.equals(label(node.getMetadata(), POOL)))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns true if the Service is reachable on the node. A Service with the Local traffic policy is reachable only on nodes that run
     * its pods. It keeps its ports on other nodes too, because its pods may return there.
     */
    private boolean isOpen(Node node, Service service) {
        Set<String> withPods = nodesOfEndpoints.getOrDefault(ObjectKey.of(service), Set.of());
        return !isLocal(service) || withPods.contains(name(node)) || (prefersLocal(service) && !withPods.isEmpty());
    }

    /** Returns true if nodes without a pod of the Service forward its connections despite the Local traffic policy. */
    private static boolean prefersLocal(Service service) {
        return "kube-system".equals(service.getMetadata().getNamespace())
                && Optional.ofNullable(service.getMetadata().getAnnotations())
                        .filter(annotations -> "true".equals(annotations.get("kvorum.io/prefer-local")))
                        .isPresent();
    }

    private static boolean isFit(Node node) {
        return NodeState.isReady(node)
                && HostPorts.arePublishedBy(node)
                && Optional.ofNullable(node.getSpec().getTaints()).orElse(List.of()).stream()
                        .allMatch(PortAssignment::isTolerated);
    }

    private static boolean isTolerated(Taint taint) {
        return "PreferNoSchedule".equals(taint.getEffect())
                || TOLERATED.contains(taint.getKey())
                || taint.getKey().startsWith(OF_STATE);
    }

    private static Map<ObjectKey, Set<String>> nodesOfEndpoints(List<EndpointSlice> slices) {
        Map<ObjectKey, Set<String>> nodes = new HashMap<>();
        for (EndpointSlice slice : slices) {
            serviceOf(slice).ifPresent(service -> {
                Set<String> ready = nodes.computeIfAbsent(service, _ -> new TreeSet<>());
                Optional.ofNullable(slice.getEndpoints()).orElse(List.of()).stream()
                        .filter(endpoint -> endpoint.getConditions() == null
                                || !Boolean.FALSE.equals(
                                        endpoint.getConditions().getReady()))
                        .map(Endpoint::getNodeName)
                        .filter(Objects::nonNull)
                        .forEach(ready::add);
            });
        }
        return nodes;
    }

    /** The addresses in the Service's status; null for an entry with a host name. */
    static List<@Nullable String> addresses(Service service) {
        return Optional.ofNullable(service.getStatus())
                .flatMap(status -> Optional.ofNullable(status.getLoadBalancer()))
                .flatMap(balancer -> Optional.ofNullable(balancer.getIngress()))
                .orElse(List.of())
                .stream()
                .map(LoadBalancerIngress::getIp)
                .toList();
    }

    /** The node's address for external clients, if it has one. */
    private Optional<String> address(Node node, IpFamily family) {
        return NodeClaims.addresses(node).stream()
                .filter(address -> IpNetwork.address(address)
                        .filter(parsed -> parsed.family() == family && parsed.isUnicastBeyondHost())
                        .isPresent())
                .filter(address -> NodeClaims.isServer(node)
                        || !(serverAddresses.contains(address)
                                || offer.virtualAddresses().contains(address)))
                .findFirst();
    }

    private static Optional<String> label(ObjectMeta metadata, String name) {
        return Optional.ofNullable(metadata.getLabels()).map(labels -> labels.get(name));
    }

    private static String name(Node node) {
        return node.getMetadata().getName();
    }
}
