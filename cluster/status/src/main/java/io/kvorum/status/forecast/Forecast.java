package io.kvorum.status.forecast;

import io.kvorum.status.workload.Replicas;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The leader's last simulation, as its ConfigMap holds it. It assumes that the control plane survives. The sets have the {@link #key keys}
 * of workloads.
 *
 * @param covered the workloads that survive, or once did
 * @param risks the warnings first
 */
public record Forecast(Set<String> surviving, Set<String> covered, List<Risk> risks) {
    static final String NAMESPACE = "kube-system";
    static final String NAME = "kvorum-failover-forecast";
    static final Forecast NONE = new Forecast(Set.of(), Set.of(), List.of());

    /** With {@link #MAX_RISKS}, this keeps the ConfigMap below its limit of 1 MiB. */
    static final int MAX_WORKLOADS = 30_000;

    static final int MAX_RISKS = 100;

    public Forecast {
        surviving = Collections.unmodifiableSet(new TreeSet<>(surviving));
        covered = Collections.unmodifiableSet(new TreeSet<>(covered));
        risks = List.copyOf(risks);
    }

    /** Reads this server's replica; empty before the first simulation. */
    public static Optional<Forecast> find(ClusterApi api) throws IOException {
        return api.find("/api/v1/namespaces/%s/configmaps/%s?resourceVersion=0".formatted(NAMESPACE, NAME))
                .map(configMap -> of(configMap.path("data")));
    }

    /** Invalid content forecasts nothing, until the leader replaces it. */
    static Forecast of(JsonNode data) {
        try {
            return new Forecast(
                    keys(data.path("surviving")),
                    keys(data.path("covered")),
                    JsonMapper.shared()
                            .readTree(data.path("risks").asString("[]"))
                            .valueStream()
                            .limit(MAX_RISKS)
                            .map(risk -> new Risk(
                                    risk.path("workload").asString(""),
                                    risk.path("host").asString(""),
                                    risk.path("reason").asString(""),
                                    risk.path("fix").asString(""),
                                    risk.path("wasCovered").asBoolean(false)))
                            .toList());
        } catch (JacksonException _) {
            return NONE;
        }
    }

    private static Set<String> keys(JsonNode text) {
        Set<String> keys = new TreeSet<>(List.of(text.asString("").split(" ", -1)));
        keys.remove("");
        return keys;
    }

    /** Returns a short hash of the workload's ID, so a workload that is created again has another key. */
    public static String key(Replicas workload) {
        return UUID.nameUUIDFromBytes(workload.id().getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(24);
    }

    Map<String, String> data() {
        return Map.of(
                "surviving",
                String.join(" ", surviving),
                "covered",
                String.join(" ", covered),
                "risks",
                JsonMapper.shared().writeValueAsString(risks));
    }
}
