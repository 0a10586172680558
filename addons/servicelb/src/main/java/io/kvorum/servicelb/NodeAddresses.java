package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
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
 * Filters out virtual IPs that are a node's own address, because claiming one would disconnect that node. Created before the informers
 * start. Thread-safe.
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
            if (!of(before).equals(of(after))) {
                changed.run();
            }
        });
        nodes.addIndex(
                BY_ADDRESS,
                node -> of(node).stream()
                        .flatMap(each -> IpNetwork.address(each.getAddress()).stream())
                        .map(IpNetwork::addressText)
                        .distinct()
                        .toList());
        nodes.onListed(changed);
    }

    static List<NodeAddress> of(@Nullable Node node) {
        return node == null || node.getStatus() == null
                ? List.of()
                : node.getStatus().getAddresses();
    }

    /** The addresses that no node has; empty until the nodes are synced. */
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
