package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.RuleValues;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Another node in the overlay network.
 *
 * @param hardwareAddress the MAC address of its VXLAN device; empty without VXLAN
 */
record Peer(String node, String podCidr, String address, String hardwareAddress) {
    private static final Pattern HARDWARE_ADDRESS =
            Pattern.compile("\"VtepMAC\"\\s*:\\s*\"([0-9a-fA-F]{2}(?::[0-9a-fA-F]{2}){5})\"");

    /** The first address of its pod CIDR, which represents the node on the VXLAN device. */
    String gateway() {
        return podCidr.substring(0, podCidr.indexOf('/'));
    }

    /** Builds a peer from a Node; empty until the Node has all required fields. Invalid addresses are never passed to a command. */
    static Optional<Peer> of(Node node, OverlayConfig.Backend backend) {
        Map<String, String> annotations =
                Optional.ofNullable(node.getMetadata().getAnnotations()).orElse(Map.of());
        String podCidr = RuleValues.network(
                        node.getSpec() == null ? null : node.getSpec().getPodCIDR())
                .orElse(null);
        String address = Optional.ofNullable(annotations.get(FlannelAnnotations.PUBLIC_ADDRESS))
                .flatMap(IpNetwork::address)
                .filter(IpNetwork::isIpv4)
                .map(IpNetwork::addressText)
                .orElse(null);
        boolean speaksOurWay = backend.flannelName().equals(annotations.get(FlannelAnnotations.BACKEND_TYPE));
        if (podCidr == null || address == null || !speaksOurWay) {
            return Optional.empty();
        }
        String name = node.getMetadata().getName();
        if (backend != OverlayConfig.Backend.VXLAN) {
            return Optional.of(new Peer(name, podCidr, address, ""));
        }
        Matcher hardware = HARDWARE_ADDRESS.matcher(annotations.getOrDefault(FlannelAnnotations.BACKEND_DATA, ""));
        return hardware.find()
                ? Optional.of(new Peer(name, podCidr, address, hardware.group(1).toLowerCase(Locale.ROOT)))
                : Optional.empty();
    }
}
