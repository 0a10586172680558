package io.kvorum.status.doctor.probe;

import io.kvorum.model.IpNetwork;
import io.kvorum.status.doctor.facts.NodeFacts;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Extracts facts from a NodeList. Nodes write these fields themselves, so addresses are validated. Stateless. */
final class NodeListReader {
    private static final Pattern JOIN_URL =
            Pattern.compile("\"(?:--server|-s|K3S_URL)\"[,:]\"https://(?:\\[([0-9a-fA-F:]+)]|([-A-Za-z0-9.]+))");

    private NodeListReader() {}

    static List<NodeFacts> read(JsonNode list) {
        return list.path("items").valueStream().map(NodeListReader::node).toList();
    }

    private static NodeFacts node(JsonNode node) {
        JsonNode annotations = node.path("metadata").path("annotations");
        String address = node.path("status")
                .path("addresses")
                .valueStream()
                .filter(each -> each.path("type").asString("").equals("InternalIP"))
                .map(each -> literal(each.path("address").asString("")))
                .findFirst()
                .orElse("");
        boolean usesTunnel = annotations
                .path("flannel.alpha.coreos.com/backend-type")
                .asString("")
                .matches("vxlan|wireguard");
        String podNetwork = IpNetwork.cidr(node.at("/spec/podCIDR").asString(""))
                .map(cidr -> cidr.addressAt(0))
                .orElse("");
        List<String> conditions = node.path("status")
                .path("conditions")
                .valueStream()
                .filter(each -> each.path("status").asString("").equals("True"))
                .map(each -> each.path("type").asString(""))
                .toList();
        return new NodeFacts(
                node.path("metadata").path("name").asString(""),
                address,
                usesTunnel ? podNetwork : "",
                joinHost(annotations),
                conditions);
    }

    private static String joinHost(JsonNode annotations) {
        Matcher url = JOIN_URL.matcher(annotations.path("k3s.io/node-args").asString("")
                + annotations.path("k3s.io/node-env").asString(""));
        return url.find() ? Objects.requireNonNullElse(url.group(1), url.group(2)) : "";
    }

    private static String literal(String address) {
        try {
            return IpNetwork.of(InetAddress.ofLiteral(address)).addressText();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
