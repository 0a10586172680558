package io.kvorum.server.node;

import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.controlplane.EtcdApiStartup;
import io.kvorum.kubelet.mirror.ImageMirror;
import io.kvorum.membership.node.ClusterSettings;
import io.kvorum.model.IpFamily;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.replication.VolumeSpec;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.ServerPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The ports and networks that a node's firewall must accept, and the commands for the firewalls that block them by default. Immutable.
 *
 * @param tcp ports, and ranges with a hyphen
 */
public record FirewallOpenings(List<String> tcp, List<String> udp, List<String> networks) {

    public static FirewallOpenings of(ServerConfig config) {
        FirewallOpenings node = ofNode(
                config.cluster().flannelBackend(),
                config.network().allCidrs(),
                config.cluster().sharesImages());
        return (config.runsAgent() ? node : new FirewallOpenings(List.of(), List.of(), List.of()))
                .ofServer(config.listener().port());
    }

    /** @param cluster empty for an agent that has not joined yet, which assumes the defaults */
    public static FirewallOpenings ofAgent(Optional<ClusterSettings> cluster) {
        return cluster.map(known -> ofNode(
                        known.flannelBackend(),
                        Stream.concat(known.clusterCidrs().stream(), known.serviceCidrs().stream())
                                .toList(),
                        known.sharesImages()))
                .orElseGet(() -> ofNode("vxlan", ClusterNetwork.STANDARD.allCidrs(), false));
    }

    public static FirewallOpenings ofDefaultServer() {
        return ofAgent(Optional.empty()).ofServer(6443);
    }

    static FirewallOpenings ofNode(String flannelBackend, List<String> networks, boolean sharesImages) {
        List<String> tcp = new ArrayList<>(sharesImages ? texts(ImageMirror.PORT) : List.of());
        tcp.addAll(texts(KubeletStartup.KUBELET_PORT));
        tcp.add(VolumeSpec.Storage.FIRST_PORT + "-" + VolumeSpec.Storage.LAST_PORT);
        List<String> udp = Stream.of(OverlayConfig.Backend.values())
                .filter(backend -> flannelBackend.startsWith(backend.flannelName()))
                .flatMapToInt(backend ->
                        IpFamily.allOf(networks).stream().flatMapToInt(family -> backend.port(family).stream()))
                .distinct()
                .mapToObj(Integer::toString)
                .toList();
        return new FirewallOpenings(tcp, udp, networks);
    }

    private FirewallOpenings ofServer(int apiPort) {
        int peerPort = ControlPlaneSettings.PEER_PORT;
        return new FirewallOpenings(
                joined(texts(apiPort, ServerPorts.SUPERVISOR_PORT, EtcdApiStartup.CLIENT_PORT, peerPort), tcp),
                joined(texts(peerPort), udp),
                networks);
    }

    private static List<String> texts(int... ports) {
        return IntStream.of(ports).mapToObj(Integer::toString).toList();
    }

    private static List<String> joined(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /**
     * Returns the advice for each active firewall, by its name.
     *
     * @param host the root of the host's file system
     */
    public SortedMap<String, String> advice(Path host) {
        SortedMap<String, String> advice = new TreeMap<>();
        // systemd keeps such a link for each running unit.
        if (Files.isSymbolicLink(host.resolve("run/systemd/units/invocation:firewalld.service"))) {
            advice.put("firewalld", "blocks nodes and pods by default; run: " + String.join(" && ", firewalld()));
        }
        if (KernelModules.read(host.resolve("etc/ufw/ufw.conf")).lines().anyMatch("ENABLED=yes"::equals)) {
            advice.put("ufw", "blocks other nodes by default; run: " + String.join(" && ", ufw()));
        }
        return advice;
    }

    private List<String> firewalld() {
        List<String> commands = new ArrayList<>();
        commands.add(Stream.concat(
                        tcp.stream().map(port -> port + "/tcp"), udp.stream().map(port -> port + "/udp"))
                .collect(Collectors.joining(" --add-port=", "firewall-cmd --permanent --add-port=", "")));
        networks.forEach(cidr -> commands.add("firewall-cmd --permanent --zone=trusted --add-source=" + cidr));
        commands.add("firewall-cmd --reload");
        return commands;
    }

    private List<String> ufw() {
        List<String> commands =
                new ArrayList<>(List.of("ufw allow " + String.join(",", tcp).replace('-', ':') + "/tcp"));
        if (!udp.isEmpty()) {
            commands.add("ufw allow " + String.join(",", udp) + "/udp");
        }
        networks.forEach(cidr -> commands.add("ufw allow from " + cidr));
        return commands;
    }
}
