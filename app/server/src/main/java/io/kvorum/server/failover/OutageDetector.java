package io.kvorum.server.failover;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.NodeState;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.network.proxy.NodeProber.Silence;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides which hosts are down from one server's point of view. Not thread-safe.
 *
 * <p>A silence is ambiguous if the host has never responded (it may still be booting after a power failure of the site), if most nodes
 * were silent with it (the network has failed), or if its kubelet reported meanwhile (a firewall drops the probes). Such a host counts as
 * down only after {@link #AMBIGUOUS_DELAY}, and only if its heartbeats have stopped too.
 *
 * <p>A host that responds is down if its kubelet stays away for longer than a restart takes, for example because its disk has failed.
 */
final class OutageDetector {
    /** Allows for a network interruption of 3 s and the ARP retry after it. */
    private static final Duration LIMIT = Duration.ofMillis(4500);

    static final Duration AMBIGUOUS_DELAY = Duration.ofMinutes(2);
    /** Counts from the end of the node grace period. */
    private static final Duration KUBELET_DELAY = Duration.ofSeconds(45);

    private final Map<String, Long> ambiguousAtNanos = new HashMap<>();
    /** The heartbeat time of each node whose silence has reached the limit. */
    private final Map<String, String> heartbeats = new HashMap<>();

    private Map<String, Long> withoutKubeletSinceNanos = Map.of();

    /** @param nodes all nodes, including this server's */
    Set<String> downHosts(List<Node> nodes, Map<String, Silence> silences, long nowNanos) {
        ambiguousAtNanos.keySet().retainAll(silences.keySet());
        heartbeats.keySet().retainAll(silences.keySet());
        boolean isIsolated = areMostSilent(nodes, silences);
        Set<String> down = new TreeSet<>(hostsWithoutKubelet(nodes, silences, nowNanos));
        for (Node node : nodes) {
            String name = node.getMetadata().getName();
            Silence silence = silences.get(name);
            if (silence == null) {
                continue;
            }
            boolean isLong = silence.duration().compareTo(LIMIT) >= 0;
            if (isIsolated || (isLong && hasNewHeartbeat(node))) {
                ambiguousAtNanos.put(name, nowNanos);
            } else if (!silence.hasResponded()) {
                ambiguousAtNanos.putIfAbsent(name, nowNanos);
            }
            Long ambiguousAt = ambiguousAtNanos.get(name);
            if (ambiguousAt == null
                    ? isLong
                    : HostOutage.isUnknown(node) && nowNanos - ambiguousAt >= AMBIGUOUS_DELAY.toNanos()) {
                down.add(name);
            }
        }
        return down;
    }

    private List<String> hostsWithoutKubelet(List<Node> nodes, Map<String, Silence> silences, long nowNanos) {
        Map<String, Long> before = withoutKubeletSinceNanos;
        withoutKubeletSinceNanos = nodes.stream()
                .filter(HostOutage::isUnknown)
                .map(node -> node.getMetadata().getName())
                .filter(name -> !silences.containsKey(name))
                .collect(Collectors.toMap(name -> name, name -> before.getOrDefault(name, nowNanos)));
        return withoutKubeletSinceNanos.entrySet().stream()
                .filter(host -> nowNanos - host.getValue() >= KUBELET_DELAY.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean areMostSilent(List<Node> nodes, Map<String, Silence> silences) {
        List<String> ready = nodes.stream()
                .filter(NodeState::isReady)
                .map(node -> node.getMetadata().getName())
                .toList();
        return 2 * ready.stream().filter(silences::containsKey).count() > ready.size();
    }

    private boolean hasNewHeartbeat(Node node) {
        String heartbeat = HostOutage.heartbeat(node);
        String before = heartbeats.put(node.getMetadata().getName(), heartbeat);
        return before != null && !before.equals(heartbeat);
    }

    /**
     * A single server cannot tell a failed host from a failure of its own path to it. Nodes count too, because an external datastore soon
     * stops listing a failed server.
     */
    static boolean hasSeveralServers(List<Node> nodes, Supplier<List<ClusterMember>> servers) {
        return nodes.stream().filter(NodeClaims::isServer).count() > 1
                || (!nodes.isEmpty() && fullServers(servers.get()) > 1);
    }

    /** A witness reports nothing. It lets only one of two separated servers write, so one report about the other is enough. */
    static int reporters(Node node, List<ClusterMember> servers) {
        int full = fullServers(servers);
        return full == 2 && NodeClaims.isServer(node) && servers.stream().anyMatch(ClusterMember::isWitness) ? 1 : full;
    }

    private static int fullServers(List<ClusterMember> servers) {
        return (int) servers.stream()
                .filter(server -> !server.isLearner() && !server.isWitness())
                .count();
    }

    /** A majority of the servers confirms an outage. One of two is enough once the node's heartbeats have stopped too. */
    static int requiredReports(Node node, int servers) {
        return servers == 2 && HostOutage.isUnknown(node) ? 1 : servers / 2 + 1;
    }
}
