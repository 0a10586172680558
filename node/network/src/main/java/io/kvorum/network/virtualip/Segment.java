package io.kvorum.network.virtualip;

import io.kvorum.network.kernel.KernelSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Exchanges claims, probes and announcements with the other hosts on an Ethernet interface. Not thread-safe. */
final class Segment implements AutoCloseable {
    /** Bounds the work of one step. The kernel drops frames when a socket's buffer is full. */
    private static final int MAX_FRAMES = 512;

    private final int clusterId;
    /** By EtherType, opened at first use. */
    private final Map<Short, KernelSocket> sockets = new TreeMap<>();

    private Interface device;

    Segment(Interface device, int clusterId) {
        this.device = device;
        this.clusterId = clusterId;
    }

    Interface device() {
        return device;
    }

    /** Updates the list of this host's other interfaces. Returns false if the interface itself has changed. */
    boolean update(Interface current) {
        boolean isSame = current.index() == device.index() && current.mac().equals(device.mac());
        device = isSame ? current : device;
        return isSame;
    }

    /** Returns a wait for the next claim, which can run concurrently with the other methods. */
    Runnable claimWait(long timeoutMillis) {
        KernelSocket socket = socket(ClaimFrame.ETHER_TYPE);
        return () -> socket.awaitReadable(timeoutMillis);
    }

    /** Returns the claims that have arrived from other servers, of any cluster. */
    List<ClaimFrame> receiveClaims() {
        return socket(ClaimFrame.ETHER_TYPE).receiveFrames(MAX_FRAMES).stream()
                .flatMap(frame -> ClaimFrame.decode(frame).stream())
                .filter(frame -> !frame.interfaces().getFirst().equals(device.mac()))
                .toList();
    }

    /** Returns the answers and announcements that have arrived from other hosts, in the address families that were probed. */
    List<NeighbourFrames.Answer> receiveAnswers() {
        return sockets.entrySet().stream()
                .filter(socket -> socket.getKey() != ClaimFrame.ETHER_TYPE)
                .flatMap(socket -> socket.getValue().receiveFrames(MAX_FRAMES).stream())
                .flatMap(frame -> NeighbourFrames.answerIn(frame).stream())
                .filter(answer -> !device.hostMacs().contains(answer.from()))
                .toList();
    }

    void claim(List<ClaimFrame.Entry> entries, long writes) {
        for (int from = 0; from < entries.size(); from += ClaimFrame.MAX_ENTRIES) {
            List<ClaimFrame.Entry> part =
                    entries.subList(from, Math.min(entries.size(), from + ClaimFrame.MAX_ENTRIES));
            socket(ClaimFrame.ETHER_TYPE)
                    .sendFrame(new ClaimFrame(clusterId, device.hostMacs(), part, writes).encode());
        }
    }

    void probe(InetAddress address) {
        socketFor(address).sendFrame(NeighbourFrames.probe(address, device.mac().bytes()));
    }

    void announce(InetAddress address) {
        NeighbourFrames.of(address, device.mac().bytes()).forEach(socketFor(address)::sendFrame);
    }

    private KernelSocket socketFor(InetAddress address) {
        return socket(address instanceof Inet6Address ? NeighbourFrames.IPV6 : NeighbourFrames.ARP);
    }

    private KernelSocket socket(short etherType) {
        return sockets.computeIfAbsent(
                etherType,
                _ -> KernelSocket.forFrames(
                        device.socketAddress(etherType),
                        etherType == NeighbourFrames.IPV6 ? NeighbourFrames.advertisementFilter() : new byte[0]));
    }

    @Override
    public void close() {
        sockets.values().forEach(KernelSocket::close);
    }
}
