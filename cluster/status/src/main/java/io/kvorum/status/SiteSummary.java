package io.kvorum.status;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.forecast.Failover;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A site's state in a few fields, for a view of many sites. A summary that is read comes from another site, so all text is bounded and has
 * no control characters.
 *
 * @param health as in the status; a listing adds {@code silent} and {@code invalid}
 * @param version the versions of the nodes, separated by commas
 * @param oldestVolumeBackup null if no volume has a backup
 * @param failover null if it is unknown
 * @param problems the kinds of its problems
 */
public record SiteSummary(
        String site,
        @Nullable Instant time,
        String health,
        String version,
        int servers,
        int reachableServers,
        int nodes,
        int readyNodes,
        @Nullable Instant lastBackup,
        @Nullable Instant oldestVolumeBackup,
        int volumesWithoutBackup,
        @Nullable Survivors failover,
        List<String> problems) {
    private static final int MAX_PROBLEMS = 10;

    /** The number of workloads, and of those that survive the loss of any host. */
    public record Survivors(int total, int surviving) {
        public static @Nullable Survivors of(ClusterStatus status) {
            JsonNode json = status.field(Failover.FIELD);
            return json.isObject()
                    ? new Survivors(
                            json.path("total").asInt(0), json.path("surviving").asInt(0))
                    : null;
        }
    }

    public SiteSummary {
        site = plain(site);
        health = plain(health);
        version = plain(version);
        problems = problems.stream().limit(MAX_PROBLEMS).map(SiteSummary::plain).toList();
    }

    public static SiteSummary of(ClusterStatus status) {
        JsonNode backups = status.field("backups");
        List<JsonNode> volumes = backups.path("volumes").valueStream().toList();
        return new SiteSummary(
                status.site(),
                status.time().truncatedTo(ChronoUnit.SECONDS),
                status.health().name().toLowerCase(Locale.ROOT),
                Stream.concat(
                                status.servers().stream().flatMap(server -> Stream.ofNullable(server.version())),
                                status.nodes().stream().map(ClusterStatus.Node::version))
                        .filter(version -> !version.isEmpty())
                        .distinct()
                        .collect(Collectors.joining(",")),
                status.servers().size(),
                (int) status.servers().stream()
                        .filter(ClusterStatus.Server::isReachable)
                        .count(),
                status.nodes().size(),
                (int) status.nodes().stream()
                        .filter(status::isReadyAndReachable)
                        .count(),
                times(
                                backups.path("targets")
                                        .valueStream()
                                        .filter(target ->
                                                !target.path("tokenMissing").asBoolean(false)),
                                "saved")
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                times(volumes.stream(), "time").min(Comparator.naturalOrder()).orElse(null),
                volumes.size() - (int) times(volumes.stream(), "time").count(),
                Survivors.of(status),
                status.problemDetails().stream()
                        .map(HealthProblem::kind)
                        .distinct()
                        .toList());
    }

    private static Stream<Instant> times(Stream<JsonNode> items, String field) {
        return items.flatMap(item -> Stream.ofNullable(StatusJson.time(item.path(field))));
    }

    private static String plain(String text) {
        return "%.100s".formatted(text).replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    }

    public SiteSummary withHealth(String verdict) {
        return with(site, verdict);
    }

    public SiteSummary withSite(String name) {
        return with(name, health);
    }

    private SiteSummary with(String name, String verdict) {
        return new SiteSummary(
                name,
                time,
                verdict,
                version,
                servers,
                reachableServers,
                nodes,
                readyNodes,
                lastBackup,
                oldestVolumeBackup,
                volumesWithoutBackup,
                failover,
                problems);
    }
}
