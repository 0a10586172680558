package io.kvorum.status.doctor.probe;

import io.kvorum.model.IpFamily;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.Peer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Measures the network path to another node, and its clock. Thread-safe. */
final class PeerProbe {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(4);
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final String localAddress;
    private final ClusterClient servers;
    private final ClusterClient kubelets;
    private final InstantSource clock;

    /**
     * A node to measure.
     *
     * @param api null for an agent
     * @param vxlanAddress empty if this host does not reach it through VXLAN
     */
    record Target(String name, String address, @Nullable URI api, List<Integer> ports, String vxlanAddress) {}

    PeerProbe(String localAddress, ClusterClient servers, ClusterClient kubelets, InstantSource clock) {
        this.localAddress = localAddress;
        this.servers = servers;
        this.kubelets = kubelets;
        this.clock = clock;
    }

    /** Starts all measurements, and returns a function that waits for them. */
    Supplier<Peer> start(Target target) {
        String address = target.address();
        SortedMap<Integer, BoundedCall<Peer.PortState>> ports = new TreeMap<>();
        target.ports().forEach(port -> ports.put(port, BoundedCall.start(LIMIT, () -> connect(address, port))));
        BoundedCall<Peer.Tunnel> vxlan = target.vxlanAddress().isEmpty()
                ? null
                : BoundedCall.start(LIMIT, () -> probeTunnel(target.vxlanAddress()));
        var mtu = BoundedCall.start(
                LIMIT,
                () -> PathMtu.measure(address, HostProbe.uplink(localAddress).mtuBytes()));
        URI api = target.api();
        var offset = BoundedCall.start(
                LIMIT,
                () -> api == null
                        ? ClockProbe.measure(kubelets, ClusterClient.url(address, Peer.KUBELET_PORT), clock)
                        : ClockProbe.measure(servers, api, clock));
        return () -> {
            SortedMap<Integer, Peer.PortState> states = new TreeMap<>();
            ports.forEach(
                    (port, probe) -> states.put(port, Fact.await(probe).known().orElse(Peer.PortState.NO_RESPONSE)));
            return new Peer(
                    target.name(),
                    address,
                    api != null,
                    states,
                    vxlan == null ? null : Fact.await(vxlan),
                    Fact.await(mtu),
                    Fact.await(offset));
        };
    }

    private static Peer.PortState connect(String address, int port) {
        try (var socket = new Socket(java.net.Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(address, port), (int) CONNECT_LIMIT.toMillis());
            return Peer.PortState.OPEN;
        } catch (ConnectException e) {
            return Peer.PortState.REFUSED;
        } catch (IOException e) {
            return Peer.PortState.NO_RESPONSE;
        }
    }

    /**
     * Checks that the node responds through the tunnel. A refusal also proves that UDP passes in both directions. Sends no packet if there
     * is no route, because the packet would leave the cluster.
     */
    private Peer.Tunnel probeTunnel(String address) throws IOException {
        try (var route = new DatagramSocket()) {
            route.connect(new InetSocketAddress(address, Peer.KUBELET_PORT));
            NetworkInterface device = NetworkInterface.getByInetAddress(route.getLocalAddress());
            if (device == null || !device.getName().startsWith("flannel")) {
                NetworkInterface uplink = NetworkInterface.getByInetAddress(InetAddress.ofLiteral(localAddress));
                if (device == null || uplink == null || device.equals(uplink)) {
                    throw new IOException("this host has no route to its pods through a tunnel");
                }
                return new Peer.Tunnel.Misrouted(device.getName());
            }
        }
        // An IPv6 address is an anycast address too, which may ignore TCP.
        return new Peer.Tunnel.Probed(
                IpFamily.IPV6.includes(address)
                        ? PathMtu.responds(address)
                        : connect(address, Peer.KUBELET_PORT) != Peer.PortState.NO_RESPONSE);
    }
}
