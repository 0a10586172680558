package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.model.IpNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/**
 * Resolves a kubelet's address from its Node, and falls back to the tunnel if that address is unreachable. Reachability is probed only
 * if a tunnel exists, and a failure is cached briefly. Thread-safe.
 */
final class KubeletAddress {
    /** The address types in the order that K3s prefers. */
    private static final String[] PREFERRED = {"InternalIP", "ExternalIP", "Hostname"};

    private static final int DEFAULT_PORT = 10250;

    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration CONNECT = Duration.ofSeconds(1);
    private static final Duration TRUSTED = Duration.ofSeconds(30);

    private final ClusterObjects objects;
    private final KubeletTunnels tunnels;
    /** The time of the last failed probe, by node. Entries of deleted nodes are few and small. */
    private final Map<String, Long> silentSince = new ConcurrentHashMap<>();

    KubeletAddress(ClusterObjects objects, KubeletTunnels tunnels) {
        this.objects = objects;
        this.tunnels = tunnels;
    }

    /** @throws ApiException if the node does not exist or reports no valid address */
    Backend at(String nodeName, String pathAndQuery) {
        JsonNode node = objects.find(KnownResources.NODES, "", nodeName)
                .orElseThrow(() -> ApiException.notFound(KnownResources.NODES, nodeName));
        OptionalInt port = tunnels.port(nodeName);
        if (port.isEmpty()) {
            return of(node, pathAndQuery);
        }
        return reported(node, pathAndQuery)
                .filter(this::answers)
                .orElseGet(() -> new Backend(Backend.Kind.KUBELET, LOOPBACK, port.getAsInt(), pathAndQuery, nodeName));
    }

    private boolean answers(Backend direct) {
        Long since = silentSince.get(direct.node());
        if (since != null && System.nanoTime() - since < TRUSTED.toNanos()) {
            return false;
        }
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(direct.host(), direct.port()), (int) CONNECT.toMillis());
            silentSince.remove(direct.node());
            return true;
        } catch (IOException e) {
            silentSince.put(direct.node(), System.nanoTime());
            return false;
        }
    }

    static Backend of(JsonNode node, String pathAndQuery) {
        return reported(node, pathAndQuery)
                .orElseThrow(() -> ApiException.internal(
                        "node %s reports no valid address for its kubelet".formatted(Fields.name(node))));
    }

    private static Optional<Backend> reported(JsonNode node, String pathAndQuery) {
        int reportedPort = node.path("status")
                .path("daemonEndpoints")
                .path("kubeletEndpoint")
                .path("Port")
                .asInt(0);
        int port = reportedPort > 0 ? reportedPort : DEFAULT_PORT;
        for (String type : PREFERRED) {
            for (JsonNode address : node.path("status").path("addresses")) {
                String host = address.path("address").asString("");
                if (address.path("type").asString("").equals(type) && isHost(host) && Backend.isPort(port)) {
                    return Optional.of(new Backend(Backend.Kind.KUBELET, host, port, pathAndQuery, Fields.name(node)));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isHost(String text) {
        return IpNetwork.address(text).isPresent()
                || Names.dns1123Subdomain(text.toLowerCase(Locale.ROOT)).isEmpty();
    }
}
