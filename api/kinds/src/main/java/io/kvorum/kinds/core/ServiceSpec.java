package io.kvorum.kinds.core;

import io.kvorum.apimachinery.tree.Tree;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads which cluster IPs and node ports a Service needs, and preserves them on update. Stateless. */
public final class ServiceSpec {
    private ServiceSpec() {}

    /** Preserves allocated values that the client omitted, unless the Service's type no longer uses them. */
    static void keepWhatTheServerChose(ObjectNode spec, JsonNode before) {
        ServiceTypeChange.apply(spec, before);
        if (needsAddress(spec) && needsAddress(before)) {
            for (String field : List.of("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy")) {
                if (spec.path(field).isEmpty() && spec.path(field).asString("").isEmpty() && before.has(field)) {
                    spec.set(field, before.get(field).deepCopy());
                }
            }
        }
        if (needsNodePorts(spec)) {
            keepNodePorts(spec, before, "name");
            keepNodePorts(spec, before, "port");
        }
        boolean hasHealthPort = spec.path("healthCheckNodePort").asInt(0) != 0;
        if (!hasHealthPort && before.has("healthCheckNodePort") && needsHealthPort(spec)) {
            spec.set("healthCheckNodePort", before.get("healthCheckNodePort"));
        }
    }

    /**
     * Preserves node ports on update. A port without a node port gets the node port of the old port that has the same value in {@code
     * field}, unless another port now uses that node port.
     */
    private static void keepNodePorts(ObjectNode spec, JsonNode before, String field) {
        Set<String> used = new HashSet<>();
        spec.path("ports").forEach(port -> used.add(withProtocol(port, "nodePort")));
        for (JsonNode port : spec.path("ports")) {
            for (JsonNode old : before.path("ports")) {
                boolean isSame = withProtocol(port, field).equals(withProtocol(old, field));
                boolean isMissing = port.path("nodePort").asInt(0) == 0;
                if (isSame && isMissing && old.has("nodePort") && used.add(withProtocol(old, "nodePort"))) {
                    ((ObjectNode) port).set("nodePort", old.get("nodePort"));
                }
            }
        }
    }

    private static String withProtocol(JsonNode port, String field) {
        return port.path("protocol").asString("TCP") + "/" + port.path(field).asString("");
    }

    /** Returns all node ports that a Service uses. */
    public static Set<Integer> nodePorts(JsonNode spec) {
        Set<Integer> ports = new HashSet<>();
        spec.path("ports").forEach(port -> ports.add(port.path("nodePort").asInt(0)));
        ports.add(spec.path("healthCheckNodePort").asInt(0));
        ports.remove(0);
        return ports;
    }

    /** Derives {@code clusterIPs} from {@code clusterIP} for clients that know only the latter. */
    static void alignClusterIps(ObjectNode spec, JsonNode before) {
        String primary = Tree.text(spec, "clusterIP");
        boolean isOutdated = !primary.equals(Tree.text(before, "clusterIP"))
                && Tree.at(spec, "clusterIPs").equals(Tree.at(before, "clusterIPs"));
        if (isOutdated) {
            spec.remove("clusterIPs");
        }
        if (!primary.isEmpty() && Tree.at(spec, "clusterIPs").isEmpty()) {
            spec.putArray("clusterIPs").add(primary);
        }
    }

    static List<String> clusterIps(JsonNode spec) {
        List<String> addresses = Tree.texts(spec, "clusterIPs");
        String primary = Tree.text(spec, "clusterIP");
        return addresses.isEmpty() && !primary.isEmpty() ? List.of(primary) : addresses;
    }

    static boolean isHeadless(JsonNode spec) {
        return clusterIps(spec).equals(List.of("None"));
    }

    public static boolean needsAddress(JsonNode spec) {
        return !spec.path("type").asString("ClusterIP").equals("ExternalName");
    }

    public static boolean needsNodePorts(JsonNode spec) {
        String type = spec.path("type").asString("ClusterIP");
        return type.equals("NodePort")
                || (type.equals("LoadBalancer")
                        && spec.path("allocateLoadBalancerNodePorts").asBoolean(true));
    }

    /** Returns true if the Service has node ports, a load balancer or external IPs. */
    static boolean isReachableFromOutside(JsonNode spec) {
        return switch (spec.path("type").asString("ClusterIP")) {
            case "NodePort", "LoadBalancer" -> true;
            case "ClusterIP" -> !spec.path("externalIPs").isEmpty();
            default -> false;
        };
    }

    public static boolean needsHealthPort(JsonNode spec) {
        return spec.path("type").asString("").equals("LoadBalancer")
                && spec.path("externalTrafficPolicy").asString("").equals("Local");
    }
}
