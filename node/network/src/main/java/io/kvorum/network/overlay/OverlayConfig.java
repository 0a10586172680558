package io.kvorum.network.overlay;

/**
 * The settings of the overlay network. Immutable.
 *
 * @param nodeAddress the address at which other nodes reach this one
 * @param clusterCidr the range of all pods, such as {@code 10.42.0.0/16}
 */
public record OverlayConfig(String nodeName, String nodeAddress, String clusterCidr, Backend backend) {
    /** The flannel backend that carries packets between nodes. */
    public enum Backend {
        /** UDP encapsulation, which works wherever nodes can reach each other. */
        VXLAN("vxlan", 50),
        /** Plain routes, for nodes on the same link. */
        HOST_GATEWAY("host-gw", 0);

        private final String flannelName;
        private final int headerBytes;

        Backend(String flannelName, int headerBytes) {
            this.flannelName = flannelName;
            this.headerBytes = headerBytes;
        }

        /** Returns the name used in flannel's annotations and in K3s's {@code --flannel-backend}. */
        public String flannelName() {
            return flannelName;
        }

        /** The encapsulation overhead of each packet. */
        int headerBytes() {
            return headerBytes;
        }
    }

    /**
     * The MTU of this node's pods.
     *
     * @throws UplinkUnknown if no interface has the node's address
     */
    public int podMtuBytes() {
        return Uplink.of(nodeAddress).mtuBytes() - backend.headerBytes();
    }
}
