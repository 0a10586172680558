package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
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
    /** The time of the last failed probe, by address. Entries of deleted nodes are few and small. */
    private final Map<String, Long> silentSince = new ConcurrentHashMap<>();

    KubeletAddress(ClusterObjects objects, KubeletTunnels tunnels) {
        this.objects = objects;
        this.tunnels = tunnels;
    }

    /** @throws ApiException if the node does not exist or reports no address */
    Backend at(String nodeName, String pathAndQuery) {
        JsonNode node = objects.find(KnownResources.NODES, "", nodeName)
                .orElseThrow(() -> ApiException.notFound(KnownResources.NODES, nodeName));
        OptionalInt port = tunnels.port(nodeName);
        if (port.isEmpty()) {
            return of(node, pathAndQuery);
        }
        var around = new Backend(Backend.Kind.KUBELET, LOOPBACK, port.getAsInt(), pathAndQuery);
        if (!hasAddress(node)) {
            return around;
        }
        Backend direct = of(node, pathAndQuery);
        return answers(direct) ? direct : around;
    }

    private boolean answers(Backend direct) {
        Long since = silentSince.get(direct.authority());
        if (since != null && System.nanoTime() - since < TRUSTED.toNanos()) {
            return false;
        }
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(direct.host(), direct.port()), (int) CONNECT.toMillis());
            silentSince.remove(direct.authority());
            return true;
        } catch (IOException e) {
            silentSince.put(direct.authority(), System.nanoTime());
            return false;
        }
    }

    private static boolean hasAddress(JsonNode node) {
        return !node.path("status").path("addresses").isEmpty();
    }

    static Backend of(JsonNode node, String pathAndQuery) {
        int port = node.path("status")
                .path("daemonEndpoints")
                .path("kubeletEndpoint")
                .path("Port")
                .asInt(0);
        for (String type : PREFERRED) {
            for (JsonNode address : node.path("status").path("addresses")) {
                if (address.path("type").asString("").equals(type)) {
                    return new Backend(
                            Backend.Kind.KUBELET,
                            address.path("address").asString(""),
                            port > 0 ? port : DEFAULT_PORT,
                            pathAndQuery);
                }
            }
        }
        throw ApiException.internal("node %s reports no address for its kubelet".formatted(Fields.name(node)));
    }
}
