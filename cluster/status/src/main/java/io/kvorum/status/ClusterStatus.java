package io.kvorum.status;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.kvorum.model.health.HealthProblem;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The health of the cluster as one server sees it.
 *
 * @param reportedBy the name of that server
 * @param problemDetails the reasons why the cluster is not healthy
 * @param nextExpiry the certificate that expires first
 * @param workloads null if they could not be listed
 * @param site the site's name
 * @param advice the problems that need no action today
 * @param acknowledged the problems that an administrator has acknowledged
 * @param fields the top-level JSON fields that {@link StatusSource features} add
 */
@JsonPropertyOrder({"time", "reportedBy", "health", "problems"})
public record ClusterStatus(
        Instant time,
        String reportedBy,
        Health health,
        List<HealthProblem> problemDetails,
        Quorum quorum,
        List<Server> servers,
        List<Node> nodes,
        Datastore datastore,
        Snapshots snapshots,
        @Nullable Certificate nextExpiry,
        @Nullable Workloads workloads,
        String site,
        List<VirtualIp> virtualIps,
        List<HealthProblem> advice,
        List<HealthProblem> acknowledged,
        @JsonIgnore Map<String, JsonNode> fields) {
    public ClusterStatus {
        problemDetails = List.copyOf(problemDetails);
        servers = List.copyOf(servers);
        nodes = List.copyOf(nodes);
        virtualIps = List.copyOf(virtualIps);
        advice = List.copyOf(advice);
        acknowledged = List.copyOf(acknowledged);
        fields = Collections.unmodifiableMap(new TreeMap<>(fields));
    }

    /** A status without virtual IPs, advice, acknowledgements and the fields of features. */
    public ClusterStatus(
            Instant time,
            String reportedBy,
            Health health,
            List<HealthProblem> problemDetails,
            Quorum quorum,
            List<Server> servers,
            List<Node> nodes,
            Datastore datastore,
            Snapshots snapshots,
            @Nullable Certificate nextExpiry,
            @Nullable Workloads workloads) {
        this(
                time,
                reportedBy,
                health,
                problemDetails,
                quorum,
                servers,
                nodes,
                datastore,
                snapshots,
                nextExpiry,
                workloads,
                "",
                List.of(),
                List.of(),
                List.of(),
                Map.of());
    }

    /** Returns a field of a feature, or a missing node. */
    public JsonNode field(String name) {
        return fields.getOrDefault(name, MissingNode.getInstance());
    }

    /** Returns one sentence for each problem. */
    @JsonProperty
    public List<String> problems() {
        return problemDetails.stream().map(HealthProblem::message).toList();
    }

    /** Returns true if the Node is Ready and is not an unreachable server, whose Ready condition may be outdated. */
    public boolean isReadyAndReachable(Node node) {
        return node.isReady()
                && servers.stream()
                        .noneMatch(
                                server -> !server.isReachable() && server.name().equals(node.name()));
    }

    /** The overall result. */
    public enum Health {
        HEALTHY,
        /** Writes work, but something needs attention. */
        DEGRADED,
        /** Writes do not work. */
        UNAVAILABLE;

        /** @param problems without advice and acknowledged ones */
        public static Health of(List<HealthProblem> problems) {
            if (problems.isEmpty()) {
                return HEALTHY;
            }
            return problems.stream().anyMatch(HealthProblem::blocksWrites) ? UNAVAILABLE : DEGRADED;
        }
    }

    /** A virtual IP, and the reachable servers that hold it. */
    public record VirtualIp(String address, List<String> holders) {}

    /** The availability of the datastore. {@code toleratedFailures} is the number of further servers that may fail. */
    public record Quorum(
            @JsonProperty("present") boolean isPresent,
            @Nullable String leader,
            int voters,
            int reachableVoters,
            int toleratedFailures) {}

    /**
     * A server.
     *
     * @param role {@code leader}, {@code follower}, {@code learner}, {@code witness}, or {@code control-plane} without an etcd member
     * @param lagEntries the number of committed entries that it has not applied, if known
     * @param tasks its background tasks that are not healthy; null if it is unreachable or still starting
     */
    public record Server(
            String name,
            String address,
            String role,
            @JsonProperty("reachable") boolean isReachable,
            @Nullable String version,
            @Nullable Long lagEntries,
            @Nullable List<Task> tasks) {}

    /**
     * A background task that is not healthy.
     *
     * @param state {@code retrying}, {@code failed} or {@code hung}
     * @param message one line with the task, its subject, and the duration and reason of its state
     */
    public record Task(String name, String state, String message) {
        /** Returns true if the task has failed or hangs, as opposed to waiting for its environment. */
        public boolean isBroken() {
            return !state.equals("retrying");
        }
    }

    /** A Node. Without a quorum, its state comes from this server's replica. */
    public record Node(String name, @JsonProperty("ready") boolean isReady, String roles, String version) {}

    /** The number of workloads that should have a pod, and of those that have an available one. */
    public record Workloads(int total, int available) {}

    /** The datastore's kind and size. A size is null if the datastore does not report it. */
    public record Datastore(
            String kind, @Nullable Long sizeBytes, @Nullable Long quotaBytes) {
        static final String ETCD = "etcd";

        /** Returns true for embedded etcd, the only datastore that needs a majority of the servers. */
        public boolean isReplicated() {
            return kind.equals(ETCD);
        }

        /** Returns true for a database server or an external etcd, of which the servers take no snapshots. */
        public boolean isExternal() {
            return !isReplicated() && !kind.equals("SQLite");
        }
    }

    /** The times of the last verified snapshots, and the last restore test. Each is null if there is none. */
    public record Snapshots(
            @Nullable Instant local,
            @Nullable Instant s3,
            @Nullable RestoreTest restoreTest) {}

    /** The result of a scheduled test restore of the newest snapshot. A skipped test has neither passed nor failed. */
    public record RestoreTest(
            Instant time,
            String snapshot,
            @JsonProperty("passed") boolean isPassed,
            @JsonProperty("skipped") boolean isSkipped,
            String message) {
        /** The result of a test that ran. */
        public RestoreTest(Instant time, String snapshot, boolean isPassed, String message) {
            this(time, snapshot, isPassed, false, message);
        }

        public boolean isFailed() {
            return !isPassed && !isSkipped;
        }
    }

    /** A certificate and its expiry. */
    public record Certificate(String name, Instant expires) {}
}
