package io.kvorum.site;

import io.kvorum.http.client.ServerJson;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.ClusterStatus;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the status of a site from the versions of its nodes. */
final class SiteStatus {
    private SiteStatus() {}

    /** @param servers an empty version stands for a server that is down and has no Node */
    static ClusterStatus of(Map<String, String> servers, Map<String, String> agents, HealthProblem... problems) {
        return new ClusterStatus(
                Instant.EPOCH,
                "a",
                ClusterStatus.Health.HEALTHY,
                List.of(problems),
                new ClusterStatus.Quorum(true, "a", servers.size(), servers.size(), 0),
                new TreeMap<>(servers)
                        .entrySet().stream()
                                .map(server -> new ClusterStatus.Server(
                                        server.getKey(),
                                        "",
                                        "follower",
                                        !server.getValue().isEmpty(),
                                        server.getValue().isEmpty() ? null : server.getValue(),
                                        null,
                                        null))
                                .toList(),
                new TreeMap<>(agents)
                        .entrySet().stream()
                                .map(agent -> new ClusterStatus.Node(agent.getKey(), true, "", agent.getValue()))
                                .toList(),
                ServerJson.read("{}".getBytes(StandardCharsets.UTF_8), ClusterStatus.Datastore.class),
                new ClusterStatus.Snapshots(null, null, null),
                null,
                null);
    }
}
