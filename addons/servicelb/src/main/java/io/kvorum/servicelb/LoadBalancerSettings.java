package io.kvorum.servicelb;

import java.util.List;
import java.util.Set;

/**
 * The addresses and ports available to LoadBalancer Services.
 *
 * @param portsOfNodes ports reserved for access to the nodes, which no Service may use
 * @param pool the virtual IPs that the servers announce
 * @param virtualAddresses the control plane's virtual IP of each family, held by a running server
 * @param hasExternalCloud true if an external cloud controller manager may provide load balancers too
 */
public record LoadBalancerSettings(
        Set<Integer> portsOfNodes, AddressPool pool, List<String> virtualAddresses, boolean hasExternalCloud) {
    public LoadBalancerSettings {
        portsOfNodes = Set.copyOf(portsOfNodes);
        virtualAddresses = List.copyOf(virtualAddresses);
    }
}
