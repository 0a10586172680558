package io.kvorum.status.doctor.check;

import io.kvorum.model.IpFamily;
import io.kvorum.status.doctor.check.Finding.Severity;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.rule.HostLimits;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Judges the ports, packet sizes and clocks between this host and the other nodes. */
final class NetworkChecks {
    private static final int VXLAN_PORT = 8472;
    private static final Duration MAX_UNCERTAINTY = Duration.ofSeconds(2);

    private final String self;
    private final List<Peer> peers;
    private final String missingPeers;

    /** The flannel backend of each node. */
    private final Map<String, String> backends;

    /** @param missingPeers the reason why there may be more nodes than these; empty if the list is complete */
    NetworkChecks(String self, List<Peer> peers, String missingPeers, Map<String, String> backends) {
        this.backends = Map.copyOf(backends);
        this.self = self;
        this.peers = List.copyOf(peers);
        this.missingPeers = missingPeers;
    }

    CheckResult ports() {
        ResultBuilder result = begin("ports");
        for (Peer peer : peers) {
            if (peer.hasOpenPort()) {
                peer.ports().forEach((port, state) -> {
                    if (state != Peer.PortState.OPEN) {
                        result.add(blocked(peer, port, state));
                    }
                });
                vxlan(result, peer);
            } else {
                result.add(unreachable(peer));
            }
        }
        return finish(result, "ports", "%s reaches the ports of all other nodes".formatted(self));
    }

    private Finding blocked(Peer peer, int port, Peer.PortState state) {
        String use = switch (port) {
            case Peer.RAFT_PORT -> "Servers replicate the datastore through this port.";
            case Peer.KUBELET_PORT -> "Logs, exec, metrics and failure detection use this port.";
            default -> "Nodes reach the Kubernetes API through this port.";
        };
        boolean isRefused = state == Peer.PortState.REFUSED;
        return new Finding(
                Severity.errorIf(port != Peer.KUBELET_PORT),
                "TCP port %d of %s %s %s"
                        .formatted(
                                port, describe(peer), isRefused ? "refuses connections from" : "is blocked for", self),
                use
                        + (isRefused
                                ? " A firewall rejects the connection, or the node is still starting."
                                : " A firewall on either host, or between them, drops the packets."),
                peer.name(),
                FixCommands.openPort(port, "tcp"));
    }

    private void vxlan(ResultBuilder result, Peer peer) {
        String own = backends.getOrDefault(self, "");
        String theirs = backends.getOrDefault(peer.name(), "");
        boolean isWireGuard = own.equals("wireguard");
        if (!own.isEmpty() && !theirs.isEmpty() && !own.equals(theirs)) {
            result.add(new Finding(
                    Severity.ERROR,
                    "%s and %s use different pod network backends".formatted(self, peer.name()),
                    "Pods on the two nodes cannot reach each other. Set the same --flannel-backend on all servers, then restart the servers and then the agents.",
                    peer.name(),
                    "systemctl restart " + (peer.isServer() ? "k3s" : "k3s-agent")));
            return;
        }
        String tunnel = isWireGuard ? "WireGuard" : "VXLAN";
        int port = isWireGuard ? IpFamily.of(peer.address()).select(51820, 51821) : VXLAN_PORT;
        Fact<Peer.Tunnel> fact = peer.tunnel();
        Peer.Tunnel probe = fact == null
                ? null
                : result.require(tunnel + " to " + peer.name(), fact).orElse(null);
        if (probe instanceof Peer.Tunnel.Misrouted(String device)) {
            result.add(new Finding(
                    Severity.ERROR,
                    "%s does not reach %s through %s: the route to its pods uses %s"
                            .formatted(self, peer.name(), tunnel, device),
                    "A routing rule, such as that of a VPN, precedes the pod network's routes; see docs/reference/network.md#vpn-clients.",
                    self,
                    "ip rule"));
        } else if (probe instanceof Peer.Tunnel.Probed(boolean responds) && !responds) {
            result.add(new Finding(
                    Severity.ERROR,
                    "UDP port %d is blocked between %s and %s".formatted(port, self, describe(peer)),
                    "The node responds directly, but not through " + tunnel
                            + ", so pods on the two nodes cannot reach each other. Open the port on both, or run the doctor on that node, which checks its routes.",
                    peer.name(),
                    FixCommands.openPort(port, "udp")));
        }
    }

    private Finding unreachable(Peer peer) {
        String ports = peer.ports().keySet().stream().map(String::valueOf).collect(Collectors.joining(", "));
        String problem = "%s accepts no connection from %s on TCP %s".formatted(describe(peer), self, ports);
        boolean isRefused = peer.ports().containsValue(Peer.PortState.REFUSED);
        if (isRefused) {
            return new Finding(
                    Severity.ERROR,
                    problem,
                    "The host responds, so its service is stopped or a firewall rejects the connections.",
                    peer.name(),
                    "systemctl restart " + (peer.isServer() ? "k3s" : "k3s-agent"));
        }
        return new Finding(
                Severity.ERROR,
                problem,
                "The host responds to ping, so a firewall drops the packets.",
                peer.name(),
                peer.ports().keySet().stream()
                        .map(port -> FixCommands.openPort(port, "tcp"))
                        .collect(Collectors.joining("; ")));
    }

    CheckResult mtu(SortedMap<String, Fact<HostFacts>> hosts) {
        ResultBuilder result = begin("mtu");
        HostFacts.Uplink own = result.require(self, uplink(hosts, self)).orElse(null);
        if (own == null) {
            return result.build("");
        }
        SortedMap<String, Integer> smaller = new TreeMap<>();
        for (Peer peer : peers) {
            Optional<HostFacts.Uplink> theirs = uplink(hosts, peer.name()).known();
            int pathBytes = result.require(peer.name(), peer.pathMtuBytes()).orElse(own.mtuBytes());
            int usableBytes =
                    Math.min(pathBytes, theirs.map(HostFacts.Uplink::mtuBytes).orElse(pathBytes));
            if (usableBytes < own.mtuBytes()) {
                smaller.put(peer.name(), usableBytes);
            }
            theirs.filter(uplink -> uplink.mtuBytes() > own.mtuBytes())
                    .ifPresent(uplink ->
                            result.add(tooLarge(peer.name(), uplink, new TreeMap<>(Map.of(self, own.mtuBytes())))));
        }
        if (!smaller.isEmpty()) {
            result.add(tooLarge(self, own, smaller));
        }
        return finish(result, "mtu", "packets of %d bytes reach all other nodes".formatted(own.mtuBytes()));
    }

    private static Fact<HostFacts.Uplink> uplink(SortedMap<String, Fact<HostFacts>> hosts, String node) {
        return hosts.getOrDefault(node, Fact.unknown("not measured")).flatMap(HostFacts::uplink);
    }

    private static Finding tooLarge(String node, HostFacts.Uplink uplink, SortedMap<String, Integer> limits) {
        String paths = limits.entrySet().stream()
                .map(each -> "%d bytes to %s".formatted(each.getValue(), each.getKey()))
                .collect(Collectors.joining(", "));
        return new Finding(
                Severity.ERROR,
                "%s on %s has MTU %d, but the path carries only %s"
                        .formatted(uplink.device(), node, uplink.mtuBytes(), paths),
                "Small requests work, while large ones can hang. Raise the MTU of the narrow link, or lower it on all nodes. Then save it in the host's network configuration, and restart the service and the pods.",
                node,
                "ip link set dev %s mtu %d"
                        .formatted(FixCommands.quote(uplink.device()), Collections.min(limits.values())));
    }

    /** Compares each clock with the median one, so that the finding names the node that is wrong. */
    CheckResult clock() {
        ResultBuilder result = begin("clock");
        SortedMap<String, Peer.ClockOffset> offsets =
                new TreeMap<>(Map.of(self, new Peer.ClockOffset(Duration.ZERO, Duration.ZERO)));
        for (Peer peer : peers) {
            result.require(
                            peer.name(),
                            peer.clock()
                                    .flatMap(offset -> offset.uncertainty().compareTo(MAX_UNCERTAINTY) > 0
                                            ? Fact.unknown("it responds too slowly to compare clocks")
                                            : Fact.of(offset)))
                    .ifPresent(offset -> offsets.put(peer.name(), offset));
        }
        var median = offsets.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getValue().ahead()))
                .toList()
                .get(offsets.size() / 2);
        offsets.forEach((node, offset) -> {
            Duration ahead = offset.ahead().minus(median.getValue().ahead());
            if (ahead.abs()
                            .minus(offset.uncertainty())
                            .minus(median.getValue().uncertainty())
                            .compareTo(HostLimits.CLOCK_SKEW)
                    > 0) {
                result.add(new Finding(
                        Severity.errorIf(HostLimits.isSkewLarge(ahead)),
                        "the clock of %s is %s that of %s"
                                .formatted(node, HostLimits.describeSkew(ahead), median.getKey()),
                        "Tokens and certificates expire at the wrong time, and CronJobs and logs disagree. Synchronize both hosts with the same NTP server; a site without internet access needs its own.",
                        node,
                        "timedatectl set-ntp true"));
            }
        });
        return finish(
                result, "clock", "no clock differs by more than %d s".formatted(HostLimits.CLOCK_SKEW.toSeconds()));
    }

    private ResultBuilder begin(String check) {
        var result = new ResultBuilder(check);
        if (!missingPeers.isEmpty()) {
            result.skip("other nodes", missingPeers);
        }
        return result;
    }

    private CheckResult finish(ResultBuilder result, String check, String verified) {
        return peers.isEmpty() && missingPeers.isEmpty()
                ? CheckResult.notApplicable(check, "the cluster has no other node")
                : result.build(verified);
    }

    static String describe(Peer peer) {
        return peer.name().equals(peer.address()) ? peer.name() : "%s (%s)".formatted(peer.name(), peer.address());
    }
}
