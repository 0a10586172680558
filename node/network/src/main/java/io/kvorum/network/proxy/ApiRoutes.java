package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpFamily;
import io.kvorum.network.RuleValues;
import io.kvorum.network.StandbyState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The addresses at which a node's rules offer the API, and the other servers, to which its standby forwards them. Immutable.
 *
 * @param listeners the Service {@code kubernetes} and the virtual IPs
 * @param ownPorts the ports of this node's API server; empty on an agent
 */
public record ApiRoutes(
        List<InetSocketAddress> listeners, List<InetSocketAddress> otherServers, List<Integer> ownPorts) {
    private static final String LISTENER = "api-listener";
    private static final String SERVER = "api-server";
    private static final String OWN_PORTS = "api-ports";

    /** @param nodesAt finds the Nodes that report an address */
    static ApiRoutes of(
            ControlPlaneAccess access,
            Optional<Service> service,
            Optional<EndpointSlice> slice,
            Function<String, List<Node>> nodesAt) {
        boolean isServer = !access.addresses().isEmpty();
        List<InetSocketAddress> listeners = new ArrayList<>();
        service.map(Service::getSpec)
                .ifPresent(spec -> listeners.addAll(
                        sockets(spec.getClusterIPs(), spec.getPorts().stream().map(ServicePort::getPort))));
        if (isServer) {
            listeners.addAll(
                    sockets(access.addresses().subList(1, access.addresses().size()), access.ports().stream()));
        }
        List<String> others = slice.stream()
                .flatMap(each -> each.getEndpoints().stream())
                .flatMap(endpoint -> endpoint.getAddresses().stream())
                .filter(address -> !access.addresses().contains(address))
                .flatMap(address -> inBothFamilies(address, nodesAt.apply(address)))
                .toList();
        Stream<Integer> ports =
                slice.stream().flatMap(each -> each.getPorts().stream()).map(EndpointPort::getPort);
        return new ApiRoutes(listeners, sockets(others, ports), isServer ? access.ports() : List.of());
    }

    /** The endpoints have only the primary family, but there can be a virtual IP in each. */
    private static Stream<String> inBothFamilies(String address, List<Node> nodes) {
        return Stream.concat(
                Stream.of(address),
                nodes.stream()
                        .filter(NodeClaims::isServer)
                        .flatMap(node -> NodeClaims.addresses(node, "InternalIP").stream())
                        .filter(other -> !IpFamily.of(address).includes(other)));
    }

    /** Combines each address with the first port. */
    private static List<InetSocketAddress> sockets(List<String> addresses, Stream<Integer> ports) {
        return ports.filter(RuleValues::isPort)
                .limit(1)
                .flatMap(port -> RuleValues.addresses(addresses).stream()
                        .map(address -> new InetSocketAddress(InetAddress.ofLiteral(address), port)))
                .toList();
    }

    public static ApiRoutes read(StandbyState state) {
        return new ApiRoutes(
                read(state, LISTENER),
                read(state, SERVER),
                state.first(OWN_PORTS).stream().map(Integer::valueOf).toList());
    }

    private static List<InetSocketAddress> read(StandbyState state, String kind) {
        return state.all(kind).stream()
                .map(row -> new InetSocketAddress(InetAddress.ofLiteral(row.get(0)), Integer.parseInt(row.get(1))))
                .toList();
    }

    public void save(StandbyState state) {
        listeners.forEach(each -> state.add(LISTENER, each.getHostString(), Integer.toString(each.getPort())));
        otherServers.forEach(each -> state.add(SERVER, each.getHostString(), Integer.toString(each.getPort())));
        state.add(OWN_PORTS, ownPorts.stream().map(String::valueOf).toList());
    }
}
