package io.kvorum.status.doctor.facts;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Everything that one run gathers. The maps are keyed by node name, and include this host.
 *
 * @param localApi the response of this host's server to a request for its clock; null on an agent
 * @param status the response of {@code /v1-k3s/status}
 * @param agentTasks the broken background tasks of this host's agent; a server's are in {@code status}
 * @param nodeList the NodeList that {@code nodes} was read from
 * @param unprobedNodes the number of agents beyond the limit of one run
 * @param lostNodes the contents of the first nodes whose hosts do not respond
 * @param isSqliteDamaged true if this server runs on a SQLite file that is damaged but readable
 */
public record Facts(
        LocalNode local,
        @Nullable Fact<Peer.ClockOffset> localApi,
        Fact<JsonNode> status,
        Fact<List<String>> agentTasks,
        Fact<JsonNode> nodeList,
        Fact<List<NodeFacts>> nodes,
        Fact<List<ServerReport.Member>> members,
        List<Peer> peers,
        int unprobedNodes,
        SortedMap<String, Fact<HostFacts>> hosts,
        SortedMap<String, Fact<ServerProfile>> profiles,
        SortedMap<String, Fact<List<String>>> certificateNames,
        Fact<WebhookFacts> webhooks,
        Fact<PlacementFacts> placement,
        Fact<List<TargetTrial>> targets,
        Fact<Map<String, NodeContents>> lostNodes,
        boolean isSqliteDamaged) {
    public Facts {
        peers = List.copyOf(peers);
        hosts = Collections.unmodifiableSortedMap(new TreeMap<>(hosts));
        profiles = Collections.unmodifiableSortedMap(new TreeMap<>(profiles));
        certificateNames = Collections.unmodifiableSortedMap(new TreeMap<>(certificateNames));
    }
}
