package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Another node in the overlay network.
 *
 * @param identity the MAC address of its VXLAN device, or its public WireGuard key; empty with host-gw
 */
record Peer(String node, String podCidr, String address, String identity) {
    private static final Pattern PUBLIC_KEY =
            Pattern.compile("\"PublicKey\"\\s*:\\s*\"(" + WireGuardKey.FORMAT + ")\"");
    private static final Pattern HARDWARE_ADDRESS =
            Pattern.compile("\"VtepMAC\"\\s*:\\s*\"([0-9a-fA-F]{2}(?::[0-9a-fA-F]{2}){5})\"");

    /** The first address of its pod CIDR, which represents the node on the tunnel device. */
    String gateway() {
        return podCidr.substring(0, podCidr.indexOf('/'));
    }

    /** Builds a peer from a Node; empty until the Node has all required fields. Invalid addresses are never passed to a command. */
    static Optional<Peer> of(Node node, OverlayConfig.Backend backend, IpFamily family) {
        Optional<IpNetwork> podCidr = NodeClaims.podCidr(node, family);
        Optional<String> address = IpNetwork.address(
                        FlannelAnnotations.value(node, FlannelAnnotations.publicAddress(family)))
                .map(IpNetwork::addressText)
                .filter(family::includes);
        if (podCidr.isEmpty()
                || address.isEmpty()
                || !backend.flannelName().equals(FlannelAnnotations.value(node, FlannelAnnotations.BACKEND_TYPE))) {
            return Optional.empty();
        }
        String data = FlannelAnnotations.value(node, FlannelAnnotations.backendData(family));
        Optional<String> identity = switch (backend) {
            case VXLAN -> find(HARDWARE_ADDRESS, data).map(mac -> mac.toLowerCase(Locale.ROOT));
            case WIREGUARD -> find(PUBLIC_KEY, data);
            case HOST_GATEWAY -> Optional.of("");
        };
        return identity.map(
                each -> new Peer(node.getMetadata().getName(), podCidr.get().toString(), address.get(), each));
    }

    private static Optional<String> find(Pattern pattern, String data) {
        return pattern.matcher(data).results().map(match -> match.group(1)).findFirst();
    }
}
