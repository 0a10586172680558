package io.kvorum.status.doctor.probe;

import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.LocalNode;
import io.kvorum.status.doctor.facts.NodeFacts;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.doctor.facts.ServerReport;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster's nodes, from the first server that responds, or else from the data directory.
 *
 * @param otherServers the URLs of all servers but this one
 */
record Topology(
        LocalNode local, List<URI> otherServers, Fact<List<ServerReport.Member>> members, List<NodeFacts> nodes) {
    static Topology of(LocalNode local, List<URI> lastKnown, Fact<ServerReport> report, List<NodeFacts> nodes) {
        LocalNode.Server server = local.server();
        ServerReport known = report.value();
        List<URI> others = lastKnown;
        if (server != null && known != null) {
            Stream<String> reporter = known.profile().name().equals(local.name())
                    ? Stream.empty()
                    : known.profile().ownAddresses().stream().limit(1);
            others = Stream.concat(reporter, known.otherServers().stream())
                    .filter(address -> !server.profile().ownAddresses().contains(address))
                    .distinct()
                    .map(address -> ClusterClient.url(address, server.url().getPort()))
                    .toList();
        }
        return new Topology(local, others, report.map(ServerReport::members), nodes);
    }

    List<PeerProbe.Target> servers() {
        return otherServers.stream().map(this::server).toList();
    }

    List<PeerProbe.Target> agents() {
        Set<String> servers = otherServers.stream().map(ClusterClient::host).collect(Collectors.toSet());
        return nodes.stream()
                .filter(node -> !node.name().equals(local.name())
                        && !node.address().isEmpty()
                        && !servers.contains(node.address()))
                .map(node -> new PeerProbe.Target(
                        node.name(), node.address(), null, List.of(Peer.KUBELET_PORT), vxlanAddress(node)))
                .toList();
    }

    private PeerProbe.Target server(URI url) {
        String address = ClusterClient.host(url);
        Optional<NodeFacts> node =
                nodes.stream().filter(each -> each.address().equals(address)).findFirst();
        Optional<ServerReport.Member> member = members.known().orElse(List.of()).stream()
                .filter(each -> each.address().equals(address))
                .findFirst();
        List<Integer> ports = new ArrayList<>(List.of(url.getPort()));
        // A server stores the other servers in its data directory only with embedded etcd.
        if (local.server() != null && (member.isPresent() || members.value() == null)) {
            ports.add(Peer.RAFT_PORT);
        }
        node.ifPresent(_ -> ports.add(Peer.KUBELET_PORT));
        String name = node.map(NodeFacts::name)
                .or(() -> member.map(ServerReport.Member::node))
                .filter(each -> !each.isEmpty() && !each.equals(local.name()))
                .orElse(address);
        return new PeerProbe.Target(
                name, address, url, ports, node.map(this::vxlanAddress).orElse(""));
    }

    private String vxlanAddress(NodeFacts node) {
        LocalNode.Server server = local.server();
        return server == null || server.profile().runsAgent() ? node.vxlanAddress() : "";
    }
}
