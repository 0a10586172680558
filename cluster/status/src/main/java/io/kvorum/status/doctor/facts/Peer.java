package io.kvorum.status.doctor.facts;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Another node, as this host reaches it.
 *
 * @param ports the results of TCP connections
 * @param tunnel null if the pod network uses none
 * @param pathMtuBytes the largest packet that arrives unfragmented, up to this host's MTU
 */
public record Peer(
        String name,
        String address,
        boolean isServer,
        SortedMap<Integer, PortState> ports,
        @Nullable Fact<Tunnel> tunnel,
        Fact<Integer> pathMtuBytes,
        Fact<ClockOffset> clock) {
    public static final int RAFT_PORT = 2380;
    public static final int KUBELET_PORT = 10250;

    public Peer {
        ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
    }

    /** The result of a TCP connection attempt. */
    public enum PortState {
        OPEN,
        REFUSED,
        NO_RESPONSE
    }

    /** The result of a probe through the pod network's tunnel. */
    public sealed interface Tunnel {
        record Probed(boolean responds) implements Tunnel {}

        /** The route to the node's pods uses an interface that is neither the tunnel nor the uplink. */
        record Misrouted(String device) implements Tunnel {}
    }

    /** The amount by which the node's clock is ahead of this host's, and the largest error of that measurement. */
    public record ClockOffset(Duration ahead, Duration uncertainty) {}

    /** Returns true if the host responds neither to TCP connections nor to ping. */
    public boolean respondsToNothing() {
        return pathMtuBytes.value() == null && ports.values().stream().allMatch(PortState.NO_RESPONSE::equals);
    }

    public boolean hasOpenPort() {
        return ports.containsValue(PortState.OPEN);
    }
}
