package io.kvorum.network.proxy;

import java.util.List;
import java.util.Optional;

/**
 * The settings of the service proxy. Immutable.
 *
 * @param nodeAddress the address that serves Service health checks
 * @param externalAddresses the node's external addresses; a router may translate them to {@code nodeAddress}
 * @param clusterCidr the range of all pods
 * @param clusterDns redirects cluster DNS to this node's server; empty if pods serve it
 * @param leadsServices false if another component proxies all other Services
 */
public record ProxyConfig(
        String nodeName,
        String nodeAddress,
        List<String> externalAddresses,
        String clusterCidr,
        String serviceCidr,
        ControlPlaneAccess controlPlane,
        Optional<ClusterDns> clusterDns,
        boolean leadsServices) {
    public ProxyConfig {
        externalAddresses = List.copyOf(externalAddresses);
    }

    /** The cluster DNS address and the local listener to which its UDP and TCP port 53 is redirected. */
    public record ClusterDns(String serviceAddress, String localAddress, int localPort) {
        static final int PORT = 53;

        List<String> listeners() {
            return List.of(serviceAddress + " . tcp . " + PORT, serviceAddress + " . udp . " + PORT);
        }
    }
}
