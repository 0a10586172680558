package io.kvorum.status;

import io.kvorum.status.DatastoreProbe.Member;
import io.kvorum.status.DatastoreProbe.Usage;
import io.kvorum.status.forecast.Forecast;
import io.kvorum.status.workload.Replicas;
import io.kvorum.status.workload.WorkloadMonitor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The facts that one server collected, before they are assessed.
 *
 * @param nodes null if they could not be listed
 * @param outage the reason why this server cannot use the datastore; null if it can
 * @param features the reports of the {@link StatusSource}s, and of the checks that combine several sources
 * @param workloads null if they could not be listed
 * @param replicas the available pods of those workloads
 * @param forecast null if the leader has stored none
 */
record Observation(
        Instant time,
        String reportedBy,
        List<Server> servers,
        @Nullable List<NodeState> nodes,
        Datastore datastore,
        @Nullable String outage,
        List<StatusSource.Report> features,
        WorkloadMonitor.@Nullable Report workloads,
        List<Replicas> replicas,
        @Nullable Forecast forecast,
        List<Acknowledgement> acknowledgements) {
    Observation {
        servers = List.copyOf(servers);
        features = List.copyOf(features);
        acknowledgements = List.copyOf(acknowledgements);
        nodes = nodes == null ? null : List.copyOf(nodes);
    }

    /**
     * A server and its response.
     *
     * @param report null if it is unreachable or still starting
     * @param clockAhead relative to this server's clock; zero if it is unknown
     */
    record Server(
            Member member,
            boolean isReachable,
            @Nullable ServerReport report,
            @Nullable Long lagEntries,
            Duration clockAhead) {
        String name() {
            return report == null ? member.name() : report.name();
        }

        @Nullable
        List<ClusterStatus.Task> tasks() {
            return report == null ? null : report.tasks();
        }

        /** Assumes that a server is connected if it responds without a report. */
        boolean isConnected() {
            return isReachable && (report == null || report.replica().isConnected());
        }
    }

    /** The datastore. See {@link DatastoreProbe#isReplicated}. */
    record Datastore(String kind, boolean isReplicated, Usage usage) {}
}
