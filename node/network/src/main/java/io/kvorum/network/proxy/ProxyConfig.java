package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of the service proxy for one IP family. Thread-safe.
 *
 * @param nodeAddress the address that serves Service health checks
 * @param externalAddresses the node's external addresses; a router may translate them to {@code nodeAddress}
 * @param clusterCidr the range of all pods
 * @param clusterDns the current redirect to this node's DNS server, read at each sync; empty if the node runs none
 * @param leadsServices false if another component proxies all other Services
 */
public record ProxyConfig(
        String nodeName,
        String nodeAddress,
        List<String> externalAddresses,
        String clusterCidr,
        String serviceCidr,
        ControlPlaneAccess controlPlane,
        Supplier<Optional<DnsRedirect>> clusterDns,
        boolean leadsServices,
        ProxyOptions options) {
    public ProxyConfig {
        externalAddresses = IpFamily.of(clusterCidr).filter(externalAddresses);
        options = options.in(IpFamily.of(clusterCidr));
    }

    /** Returns true for an address in a Service's status that stands for all addresses of this node. */
    boolean isOwn(String balancerAddress) {
        return balancerAddress.equals(nodeAddress) || externalAddresses.contains(balancerAddress);
    }

    IpFamily family() {
        return IpFamily.of(clusterCidr);
    }
}
