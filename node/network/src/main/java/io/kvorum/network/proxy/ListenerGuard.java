package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.AgentAddresses;
import io.kvorum.client.objects.LoadBalancerPorts;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.model.IpNetwork;
import io.kvorum.replication.NodeStorage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes the addresses and node ports from Service ports that belong to the control plane, to pods or to other Services. Load balancer
 * addresses precede node ports, which precede external IPs. Within each, kube-system comes first, and then the older Service. Single use.
 */
final class ListenerGuard {
    private static final String SYSTEM = "kube-system";
    private static final String CONTROL_PLANE = "the port is reserved for the control plane";
    private static final String IN_USE = "another Service uses the port";
    private static final Comparator<Service> PRECEDENCE = Comparator.comparing(
                    (Service service) -> !SYSTEM.equals(service.getMetadata().getNamespace()))
            .thenComparing(ServiceTable.OLDEST_FIRST);

    /**
     * The use of one address.
     *
     * @param isInternal true for an address in the pod or Service CIDR
     * @param balancerPorts the ports that ServiceLB has reserved on the nodes that have the address
     */
    private record Address(boolean isInternal, boolean isOfNode, Set<String> balancerPorts) {}

    private final ProxyConfig config;
    private final ControlPlaneAccess controlPlane;
    private final Set<String> endpoints;
    private final Set<String> ownBalancerPorts;
    private final Set<String> ownAddresses = new HashSet<>();
    private final Function<String, List<Node>> nodesAt;
    private final List<IpNetwork> internalCidrs;
    private final Map<String, Address> addresses = new HashMap<>();
    private final Set<String> clusterAddresses = new HashSet<>();
    private final SortedMap<ObjectKey, String> rejections = new TreeMap<>();

    /** The namespace that has each key of the address maps, and each node port. */
    private final Map<String, String> owners = new HashMap<>();

    /**
     * @param endpoints the {@link ResolvedEndpoints#listeners}
     * @param own null while this node's Node is unknown
     * @param nodesAt finds the Nodes that report an address
     */
    ListenerGuard(
            ProxyConfig config,
            Optional<EndpointSlice> apiServers,
            Set<String> endpoints,
            @Nullable Node own,
            Function<String, List<Node>> nodesAt) {
        this.config = config;
        ControlPlaneAccess access = apiServers.map(config.controlPlane()::with).orElse(config.controlPlane());
        this.controlPlane = replicatesVolumes(own) ? access.withReplication() : access;
        this.endpoints = new HashSet<>(endpoints);
        apiServers.ifPresent(this::addEndpoints);
        this.ownBalancerPorts = own == null ? Set.of() : LoadBalancerPorts.of(own);
        ownAddresses.add(config.nodeAddress());
        ownAddresses.addAll(config.externalAddresses());
        ownAddresses.addAll(NodeClaims.addresses(own)); // A cloud controller may add addresses.
        this.nodesAt = nodesAt;
        this.internalCidrs = Stream.of(config.clusterCidr(), config.serviceCidr())
                .map(IpNetwork::parse)
                // Such a CIDR also contains the local network.
                .filter(cidr -> IpNetwork.address(config.nodeAddress())
                        .filter(cidr::contains)
                        .isEmpty())
                .toList();
    }

    static boolean replicatesVolumes(@Nullable Node node) {
        return node != null && VolumeAnnotations.of(node, NodeStorage.CHECKSUM).isPresent();
    }

    private void addEndpoints(EndpointSlice apiServers) {
        List<String> servers = ControlPlaneAccess.NONE.with(apiServers).addresses();
        Stream.ofNullable(apiServers.getPorts())
                .flatMap(List::stream)
                .forEach(port -> servers.forEach(address -> endpoints.add(address + " . tcp . " + port.getPort())));
    }

    /** Returns the rules of these Services with only the permitted listeners, in the same order. */
    List<ServicePortRules> filter(List<Service> services, List<ServicePortRules> rules) {
        rules.forEach(rule -> clusterAddresses.add(rule.clusterAddress()));
        Map<ObjectKey, List<ServicePortRules>> exposed = rules.stream()
                .filter(rule -> !rule.outside().isEmpty())
                .collect(Collectors.groupingBy(ServicePortRules::service));
        Map<String, ServicePortRules> checked = new LinkedHashMap<>();
        for (Service service : services.stream()
                .filter(each -> exposed.containsKey(ObjectKey.of(each)))
                .sorted(PRECEDENCE)
                .toList()) {
            Set<String> ofAgents = AgentAddresses.of(service);
            List<ServicePortRules> ports = exposed.getOrDefault(ObjectKey.of(service), List.of());
            // ServiceLB omits a port that a process or pod has. Another agent may have reported this node's address.
            boolean needsReservation = ports.stream().anyMatch(this::isReservedHere)
                    || ofAgents.stream().anyMatch(this::isOwn);
            ports.forEach(rule -> checked.put(
                    rule.name(), checkBalancersAndNodePort(rule, ofAgents, !needsReservation || isReservedHere(rule))));
            Integer healthCheckPort = service.getSpec().getHealthCheckNodePort();
            if (healthCheckPort != null) {
                owners.putIfAbsent(
                        portKey("tcp", healthCheckPort), service.getMetadata().getNamespace());
            }
        }
        checked.replaceAll((_, rule) -> checkExternalAddresses(rule));
        return rules.stream()
                .map(rule -> checked.getOrDefault(rule.name(), rule))
                .toList();
    }

    SortedMap<Integer, HealthCheck> filter(SortedMap<Integer, HealthCheck> checks) {
        SortedMap<Integer, HealthCheck> permitted = new TreeMap<>();
        checks.forEach((port, check) -> {
            if (controlPlane.hasPort("tcp", port)) {
                rejections.putIfAbsent(
                        new ObjectKey(check.namespace(), check.name()),
                        "health check node port %d is not served: %s".formatted(port, CONTROL_PLANE));
            } else {
                permitted.put(port, check);
            }
        });
        return permitted;
    }

    /** Returns the first rejection of each Service, as a message for its owner. */
    SortedMap<ObjectKey, String> rejections() {
        return rejections;
    }

    private boolean isReservedHere(ServicePortRules rule) {
        return ownBalancerPorts.contains(portKey(rule.protocol(), rule.port()));
    }

    private ServicePortRules checkBalancersAndNodePort(
            ServicePortRules rule, Set<String> ofAgents, boolean isServedHere) {
        List<String> balancers = new ArrayList<>();
        for (String address : rule.outside().balancerAddresses()) {
            boolean isIntercepted = isOwn(address) ? isServedHere : !ofAgents.contains(address);
            if (isIntercepted && permits(rule, address + " port", rule.port(), conflict(rule, address))) {
                owners.put(rule.listener(address), rule.service().namespace());
                balancers.add(address);
            }
        }
        Optional<Integer> nodePort = rule.outside()
                .nodePort()
                .filter(port -> permits(rule, "node port", port, nodePortConflict(rule, port, balancers)));
        nodePort.ifPresent(port -> owners.putIfAbsent(
                portKey(rule.protocol(), port), rule.service().namespace()));
        List<String> external = rule.outside().externalAddresses().stream()
                .filter(address -> isOwn(address) || !ofAgents.contains(address))
                .toList();
        return rule.with(nodePort, external, balancers);
    }

    private ServicePortRules checkExternalAddresses(ServicePortRules rule) {
        List<String> permitted = rule.outside().externalAddresses().stream()
                .filter(address -> permits(
                        rule,
                        address + " port",
                        rule.port(),
                        conflict(rule, address).or(() -> externalConflict(rule, address))))
                .toList();
        if (!rule.backends().isEmpty()) {
            permitted.forEach(
                    address -> owners.put(rule.listener(address), rule.service().namespace()));
        }
        return rule.with(rule.outside().nodePort(), permitted, rule.outside().balancerAddresses());
    }

    private Optional<String> conflict(ServicePortRules rule, String text) {
        Address address = address(text);
        if (clusterAddresses.contains(text) && !isOwn(text)) {
            return Optional.of("the address is a cluster IP");
        }
        if ((address.isOfNode() && controlPlane.hasPort(rule.protocol(), rule.port()))
                || (endpoints.contains(rule.listener(text)) && !leadsToServers(rule))) {
            return Optional.of(CONTROL_PLANE);
        }
        return hasOtherOwner(rule, rule.listener(text)) ? Optional.of(IN_USE) : Optional.empty();
    }

    /** Returns true for a load balancer in front of the API servers, which nodes may use as their server address. */
    private boolean leadsToServers(ServicePortRules rule) {
        return rule.outside().externalAddresses().isEmpty()
                && !rule.backends().isEmpty()
                && rule.backends().stream()
                        .allMatch(backend -> controlPlane.addresses().contains(backend.address())
                                && controlPlane.hasPort(rule.protocol(), backend.port()));
    }

    private Optional<String> nodePortConflict(ServicePortRules rule, int port, List<String> balancers) {
        if (controlPlane.hasPort(rule.protocol(), port)) {
            return Optional.of(CONTROL_PLANE);
        }
        boolean isHolder = port == rule.port() && balancers.contains(config.nodeAddress());
        return ownBalancerPorts.contains(portKey(rule.protocol(), port)) && !isHolder
                ? Optional.of(IN_USE)
                : Optional.empty();
    }

    /** The Service's owner chooses an external IP freely, so it can be that of a node or load balancer that this node does not know. */
    private Optional<String> externalConflict(ServicePortRules rule, String text) {
        if (controlPlane.hasPort(rule.protocol(), rule.port())) {
            return Optional.of(CONTROL_PLANE);
        }
        Address address = address(text);
        if (address.isInternal()) {
            return Optional.of("the address belongs to the pod or Service network");
        }
        String port = portKey(rule.protocol(), rule.port());
        boolean isHolder = rule.service().namespace().equals(SYSTEM)
                || rule.outside().balancerAddresses().contains(text);
        return (address.isOfNode() && hasOtherOwner(rule, port))
                        || (address.balancerPorts().contains(port) && !isHolder)
                ? Optional.of(IN_USE)
                : Optional.empty();
    }

    private boolean hasOtherOwner(ServicePortRules rule, String key) {
        String owner = owners.get(key);
        return owner != null && !owner.equals(rule.service().namespace());
    }

    private boolean permits(ServicePortRules rule, String listener, int port, Optional<String> conflict) {
        conflict.ifPresent(reason -> rejections.computeIfAbsent(
                rule.service(),
                _ -> "%s %d/%s is not proxied: %s"
                        .formatted(listener, port, rule.protocol().toUpperCase(Locale.ROOT), reason)));
        return conflict.isEmpty();
    }

    private Address address(String text) {
        return addresses.computeIfAbsent(text, this::lookUp);
    }

    private Address lookUp(String text) {
        if (isOwn(text)) {
            return new Address(false, true, ownBalancerPorts);
        }
        List<Node> nodes = nodesAt.apply(text);
        if (nodes.isEmpty() && config.controlPlane().addresses().contains(text)) {
            return new Address(false, true, ownBalancerPorts);
        }
        IpNetwork parsed = IpNetwork.address(text).orElseThrow();
        return new Address(
                internalCidrs.stream().anyMatch(cidr -> cidr.contains(parsed)),
                !nodes.isEmpty() || controlPlane.addresses().contains(text),
                nodes.stream()
                        .flatMap(node -> LoadBalancerPorts.of(node).stream())
                        .collect(Collectors.toSet()));
    }

    private boolean isOwn(String address) {
        return ownAddresses.contains(address);
    }

    private static String portKey(String protocol, int port) {
        return LoadBalancerPorts.entry(protocol.toUpperCase(Locale.ROOT), port);
    }
}
