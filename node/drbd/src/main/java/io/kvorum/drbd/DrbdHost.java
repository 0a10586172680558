package io.kvorum.drbd;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.kubelet.volume.LocalPathRoots;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.replication.Arbiter;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The dependencies of a node's replicated volumes.
 *
 * @param directory contains one directory per copy
 * @param nodes finds a Node in the cache
 * @param usesWireGuard true to replicate between the addresses of the nodes' WireGuard devices
 */
public record DrbdHost(
        String node,
        Path directory,
        Path programs,
        Arbiter arbiter,
        Function<String, Optional<Node>> nodes,
        LocalPathRoots localPaths,
        ReplacedData replaced,
        boolean usesWireGuard) {
    /** A Node with this label is never rebooted, unless the value is {@code true}. */
    static final String AUTOMATIC_REBOOT = "kvorum.io/automatic-reboot";

    KeptCopies kept() {
        return new KeptCopies(replaced, directory);
    }

    /** Returns false while the Node is unknown. */
    boolean allowsReboot() {
        return nodes.apply(node)
                .map(own -> own.getMetadata().getLabels().getOrDefault(AUTOMATIC_REBOOT, "true"))
                .equals(Optional.of("true"));
    }

    /** Returns empty while a node or its address is unknown. */
    Optional<ReplicationLink> linkTo(String peer, int port, String secret) {
        return address(node)
                .flatMap(local -> address(peer).map(remote -> new ReplicationLink(local, remote, port, secret)));
    }

    private Optional<InetAddress> address(String name) {
        return nodes.apply(name)
                .flatMap(found -> usesWireGuard
                        ? NodeClaims.podCidrs(found).stream().findFirst().map(cidr -> cidr.addressText())
                        : NodeClaims.addresses(found, "InternalIP").stream().findFirst())
                .map(InetAddress::ofLiteral);
    }
}
