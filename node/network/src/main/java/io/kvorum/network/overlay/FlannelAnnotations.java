package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.model.IpFamily;
import io.kvorum.network.RuleValues;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The overlay annotations of a Node. They are the same as flannel's, so that Kvorum and flannel interoperate. */
final class FlannelAnnotations {
    static final String BACKEND_TYPE = "flannel.alpha.coreos.com/backend-type";

    static final String SUBNET_MANAGER = "flannel.alpha.coreos.com/kube-subnet-manager";

    private FlannelAnnotations() {}

    static String backendData(IpFamily family) {
        return family.select("flannel.alpha.coreos.com/backend-data", "flannel.alpha.coreos.com/backend-v6-data");
    }

    static String publicAddress(IpFamily family) {
        return family.select("flannel.alpha.coreos.com/public-ip", "flannel.alpha.coreos.com/public-ipv6");
    }

    /** Returns the address that an administrator has set as the node's public address. */
    static Optional<String> overwrite(Node node, IpFamily family) {
        return RuleValues.address(value(
                        node,
                        family.select(
                                "flannel.alpha.coreos.com/public-ip-overwrite",
                                "flannel.alpha.coreos.com/public-ipv6-overwrite")))
                .filter(family::includes);
    }

    /** Returns an empty string for a missing annotation. */
    static String value(Node node, String key) {
        return Optional.ofNullable(node.getMetadata().getAnnotations())
                .map(all -> all.get(key))
                .orElse("");
    }

    /** @param identity see {@link Peer#identity} */
    static SortedMap<String, String> of(OverlayConfig config, String identity) {
        SortedMap<String, String> annotations = new TreeMap<>();
        annotations.put(BACKEND_TYPE, config.backend().flannelName());
        annotations.put(
                backendData(config.family()),
                switch (config.backend()) {
                    case VXLAN -> "{\"VNI\":%d,\"VtepMAC\":\"%s\"}".formatted(VxlanDevice.NETWORK, identity);
                    case WIREGUARD -> "{\"PublicKey\":\"%s\"}".formatted(identity);
                    case HOST_GATEWAY -> "null";
                });
        annotations.put(publicAddress(config.family()), config.publicAddress());
        annotations.put(SUBNET_MANAGER, "true");
        return annotations;
    }

    /** Returns the annotations as a merge patch. */
    static String patch(SortedMap<String, String> annotations) {
        StringBuilder out = new StringBuilder("{\"metadata\":{\"annotations\":{");
        String comma = "";
        for (var each : annotations.entrySet()) {
            out.append(comma).append('"').append(each.getKey()).append("\":\"");
            out.append(each.getValue().replace("\"", "\\\"")).append('"');
            comma = ",";
        }
        return out.append("}}}").toString();
    }
}
