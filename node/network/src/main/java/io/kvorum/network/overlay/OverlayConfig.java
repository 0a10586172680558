package io.kvorum.network.overlay;

import io.kvorum.model.IpFamily;
import java.nio.file.Path;
import java.util.OptionalInt;

/**
 * The settings of the overlay network for one IP family. Immutable.
 *
 * @param publicAddress the address at which other nodes reach this one, which a router may translate to {@code nodeAddress}
 * @param keyFile holds the node's WireGuard key
 * @param clusterCidr the range of all pods, such as {@code 10.42.0.0/16}
 */
public record OverlayConfig(
        String nodeName, String nodeAddress, String publicAddress, String clusterCidr, Backend backend, Path keyFile) {
    /** The flannel backend that carries packets between nodes. */
    public enum Backend {
        /** UDP encapsulation, which works wherever nodes can reach each other. */
        VXLAN("vxlan"),
        /** Plain routes, for nodes on the same link. */
        HOST_GATEWAY("host-gw"),
        /** Encrypted tunnels. */
        WIREGUARD("wireguard");

        private final String flannelName;

        Backend(String flannelName) {
            this.flannelName = flannelName;
        }

        /** Returns the name used in flannel's annotations. */
        public String flannelName() {
            return flannelName;
        }

        /** Returns the UDP port of the tunnel, if there is one. */
        public OptionalInt port(IpFamily family) {
            return switch (this) {
                case VXLAN -> OptionalInt.of(VxlanDevice.PORT);
                case HOST_GATEWAY -> OptionalInt.empty();
                case WIREGUARD -> OptionalInt.of(family.select(WireGuardDevice.IPV4_PORT, WireGuardDevice.IPV6_PORT));
            };
        }

        /** The encapsulation overhead of each packet. */
        int headerBytes(IpFamily family) {
            return switch (this) {
                case VXLAN -> family.select(50, 70);
                case HOST_GATEWAY -> 0;
                case WIREGUARD -> 80;
            };
        }
    }

    /**
     * The MTU of this node's pods.
     *
     * @throws UplinkUnknown if no interface has the node's address
     */
    public int podMtuBytes() {
        return podMtuBytes(Uplink.of(this));
    }

    int podMtuBytes(Uplink uplink) {
        return uplink.mtuBytes() - backend.headerBytes(family());
    }

    /** Returns the rules that must be loaded before any pod runs. */
    public String guardRules() {
        return OverlayRules.guard(this);
    }

    IpFamily family() {
        return IpFamily.of(clusterCidr);
    }

    OverlayConfig withPublicAddress(String address) {
        return new OverlayConfig(nodeName, nodeAddress, address, clusterCidr, backend, keyFile);
    }
}
