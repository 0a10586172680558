package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.network.RuleValues;
import io.kvorum.replication.VolumeSpec;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The addresses and ports of the control plane that a node knows from its own configuration. Immutable.
 *
 * @param ports the configured TCP ports, in addition to the fixed ones
 * @param addresses addresses of servers that no Node may list, such as the virtual IP; on a server, the first is its advertised address
 * @param endpoints the servers, load balancers and datastores that this node connects to; may be unresolved
 */
public record ControlPlaneAccess(
        List<Integer> ports, List<String> addresses, List<InetSocketAddress> endpoints, boolean hasWireGuard) {
    public static final ControlPlaneAccess NONE = new ControlPlaneAccess(List.of(), List.of(), List.of());

    /** A load balancer in front of the servers may use this port, which on the nodes belongs to the ingress controller. */
    private static final int HTTPS = 443;

    private static final Set<Integer> FIXED_TCP_PORTS =
            Set.of(2379, 2380, 2381, 6444, 9345, 10010, 10248, 10249, 10250, 10256, 10257, 10259);
    private static final Set<Integer> FIXED_UDP_PORTS = Set.of(2380, 8472);

    /** Reserved only for that backend, because users run their own VPN servers on these ports. */
    private static final Set<Integer> WIREGUARD_PORTS = Set.of(51820, 51821);

    public ControlPlaneAccess {
        ports = List.copyOf(ports);
        addresses = List.copyOf(addresses);
        endpoints = List.copyOf(endpoints);
    }

    public ControlPlaneAccess(List<Integer> ports, List<String> addresses, List<InetSocketAddress> endpoints) {
        this(ports, addresses, endpoints, false);
    }

    public ControlPlaneAccess withWireGuard() {
        return new ControlPlaneAccess(ports, addresses, endpoints, true);
    }

    /** Adds the ports of replicated volumes. They are free in a cluster without such volumes. */
    ControlPlaneAccess withReplication() {
        return new ControlPlaneAccess(
                Stream.concat(
                                ports.stream(),
                                IntStream.rangeClosed(VolumeSpec.Storage.FIRST_PORT, VolumeSpec.Storage.LAST_PORT)
                                        .boxed())
                        .toList(),
                addresses,
                endpoints,
                hasWireGuard);
    }

    boolean hasPort(String protocol, int port) {
        return protocol.equals("tcp")
                ? FIXED_TCP_PORTS.contains(port) || ports.contains(port)
                : protocol.equals("udp")
                        && (FIXED_UDP_PORTS.contains(port) || (hasWireGuard && WIREGUARD_PORTS.contains(port)));
    }

    /** Adds the addresses and the port of the API servers. */
    ControlPlaneAccess with(EndpointSlice apiServers) {
        return new ControlPlaneAccess(
                Stream.concat(
                                ports.stream(),
                                Stream.ofNullable(apiServers.getPorts())
                                        .flatMap(List::stream)
                                        .map(EndpointPort::getPort)
                                        .filter(port -> RuleValues.isPort(port) && port != HTTPS))
                        .toList(),
                Stream.concat(
                                addresses.stream(),
                                Stream.ofNullable(apiServers.getEndpoints())
                                        .flatMap(List::stream)
                                        .flatMap(endpoint -> endpoint.getAddresses().stream()))
                        .toList(),
                endpoints,
                hasWireGuard);
    }
}
