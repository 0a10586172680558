package io.kvorum.servicelb;

import java.util.Optional;
import java.util.Set;

/**
 * What a site has for its Services.
 *
 * @param portsOfNodes what the nodes themselves are reached by, which no Service may take
 * @param pool of virtual addresses, which the servers bring to the network
 * @param virtualAddress that is always one of a living server, besides the nodes' own
 */
public record Offer(Set<Integer> portsOfNodes, AddressPool pool, Optional<String> virtualAddress) {
    public Offer {
        portsOfNodes = Set.copyOf(portsOfNodes);
    }
}
