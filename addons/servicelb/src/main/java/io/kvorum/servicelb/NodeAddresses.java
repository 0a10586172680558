package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Filters out virtual IPs that are a server's own address, because claiming one would disconnect that server. Agents do not count, because
 * they can report any address. Created before the informers start. Thread-safe.
 */
public final class NodeAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);

    private static final String BY_ADDRESS = "virtual-ip-address";

    private final Informer<Node> nodes;
    /** Each pair of node and address is reported once. */
    private final Set<String> told = ConcurrentHashMap.newKeySet();

    /** @param changed called when the nodes are synced, and when a node's address changes; must not block */
    public NodeAddresses(Informers informers, Runnable changed) {
        this.nodes = informers.of(Node.class).onChange((before, after) -> {
            if (!ofServer(before).equals(ofServer(after))) {
                changed.run();
            }
        });
        nodes.addIndex(BY_ADDRESS, NodeAddresses::ofServer);
        nodes.onListed(changed);
    }

    static List<String> ofServer(@Nullable Node node) {
        return node != null && NodeClaims.isServer(node) ? NodeClaims.addresses(node) : List.of();
    }

    /** The addresses that no server has; empty until the nodes are synced. */
    public List<InetAddress> without(List<InetAddress> wanted) {
        return nodes.isListed() ? wanted.stream().filter(this::isFree).toList() : List.of();
    }

    private boolean isFree(InetAddress address) {
        String text = IpNetwork.of(address).addressText(); // An IPv6 address has several text representations
        Optional<String> owner = nodes.byIndex(BY_ADDRESS, text).stream()
                .map(node -> node.getMetadata().getName())
                .findFirst();
        if (owner.isPresent() && told.add(owner.get() + " " + text)) {
            LOG.atError()
                    .addKeyValue("address", text)
                    .addKeyValue("node", owner.get())
                    .log("the virtual IP is a node's address, so no server claims it; start the servers with unused "
                            + "addresses in --virtual-ip and --virtual-ip-pool");
        }
        return owner.isEmpty();
    }
}
