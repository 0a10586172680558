package io.kvorum.membership.node;

import io.kvorum.model.IpNetwork;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The cluster-wide settings that a node fetches from a server.
 *
 * @param clusterCidrs one for each IP family, such as {@code 10.42.0.0/16}
 * @param flannelBackend the value of {@code --flannel-backend}
 * @param enforcesPolicies true if nodes enforce NetworkPolicies
 * @param leadsServices true if nodes run the service proxy
 * @param hasCloudController true if the servers run the built-in cloud controller
 * @param isTunnelled true if servers reach kubelets through tunnels that the nodes open
 * @param sharesImages true if nodes serve their images to each other
 * @param isDrill true if the cluster is a restore drill
 */
public record ClusterSettings(
        List<String> clusterCidrs,
        List<String> serviceCidrs,
        List<String> clusterDns,
        String clusterDomain,
        String flannelBackend,
        boolean enforcesPolicies,
        boolean leadsServices,
        boolean hasCloudController,
        boolean isTunnelled,
        boolean sharesImages,
        boolean hasBuiltInDns,
        boolean masqueradesIpv6,
        boolean usesExternalAddresses,
        boolean isDrill) {
    /**
     * @param document with K3s's field names
     * @throws IllegalArgumentException if it is invalid
     */
    static ClusterSettings parse(String document) {
        try {
            JsonNode tree = JsonMapper.shared().readTree(document);
            return new ClusterSettings(
                    all(tree, "ClusterIPRange").map(ClusterSettings::range).toList(),
                    all(tree, "ServiceIPRange").map(ClusterSettings::range).toList(),
                    tree.has("ClusterDNSs")
                            ? all(tree, "ClusterDNS").map(JsonNode::asString).toList()
                            : List.of(text(tree, "ClusterDNS")),
                    text(tree, "ClusterDomain"),
                    tree.path("FlannelBackend").asString("vxlan"),
                    !tree.path("DisableNPC").asBoolean(false),
                    !tree.path("DisableKubeProxy").asBoolean(false),
                    !isOn(tree, "disable-cloud-controller"),
                    !tree.path("EgressSelectorMode").asString("disabled").equals("disabled"),
                    isOn(tree, "embedded-registry"),
                    !tree.path("KvorumDisableDNS").asBoolean(false),
                    isOn(tree, "flannel-ipv6-masq"),
                    tree.path("FlannelExternalIP").asBoolean(false),
                    isOn(tree, "backup-drill"));
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException("the cluster's settings are not JSON", malformed);
        }
    }

    /** Returns the list with a value for each IP family, or else the single value. */
    private static Stream<JsonNode> all(JsonNode tree, String name) {
        return tree.path(name + "s").isEmpty()
                ? Stream.of(tree.path(name))
                : tree.path(name + "s").valueStream();
    }

    private static boolean isOn(JsonNode tree, String flag) {
        return Boolean.parseBoolean(tree.path("KvorumCriticalFlags").path(flag).asString(""));
    }

    private static String text(JsonNode tree, String name) {
        String text = tree.path(name).asString("");
        if (text.isEmpty()) {
            throw new IllegalArgumentException("the cluster's settings lack " + name);
        }
        return text;
    }

    /** Parses Go's JSON for a network: {@code {"IP":"10.42.0.0","Mask":"//8AAA=="}}. */
    private static String range(JsonNode range) {
        String address = text(range, "IP");
        byte[] mask = Base64.getDecoder().decode(text(range, "Mask"));
        int prefix = 0;
        for (byte part : mask) {
            prefix += Integer.bitCount(part & 0xff);
        }
        return IpNetwork.of(InetAddress.ofLiteral(address)).addressText() + "/" + prefix;
    }
}
