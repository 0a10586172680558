package io.kvorum.status;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskHealth.State;
import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.ClusterStatus.Snapshots;
import io.kvorum.status.DatastoreProbe.Member;
import io.kvorum.status.DatastoreProbe.Replica;
import io.kvorum.status.DatastoreProbe.Usage;
import io.kvorum.status.forecast.Forecast;
import io.kvorum.status.node.NodeProblemJson;
import io.kvorum.status.workload.FakeObjects;
import io.kvorum.status.workload.WorkloadObjects;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** A healthy cluster of the servers a, b and c, which a test changes before it collects the status on a. */
abstract class ThreeServerFixture {
    static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    static final ServerReport.Host NO_HOST = new ServerReport.Host(List.of(), Map.of(), Map.of(), NOW);
    static final Certificate VALID = new Certificate("client.crt", NOW.plus(Duration.ofDays(200)));

    /** The responses by address. A missing address is unreachable. */
    final Map<String, Optional<ServerReport>> peers = new HashMap<>(
            Map.of("10.0.0.2", Optional.of(report("b", 5000)), "10.0.0.3", Optional.of(report("c", 5000))));

    final List<Member> members = new ArrayList<>(List.of(
            new Member("a", "10.0.0.1", true, false, true),
            new Member("b", "10.0.0.2", false, false, false),
            new Member("c", "10.0.0.3", false, false, false)));
    final List<NodeState> nodes = new ArrayList<>(List.of(new NodeState(
            "b",
            "10.0.0.2",
            true,
            false,
            "",
            List.of("control-plane"),
            "v0",
            null,
            List.of(),
            List.of(),
            new NodeState.Host("", "", ""))));
    ServerReport self = new ServerReport(
            "a",
            "v1",
            new Replica(true, true, 5000L, 10L, null),
            SnapshotState.NONE,
            VALID,
            List.of(),
            new TreeMap<>(),
            List.of(),
            NO_HOST);
    final FakeObjects objects = new FakeObjects();
    Callable<WorkloadObjects> workloads = WorkloadObjects.reader(objects);
    Usage usage = new Usage(10L, 100L, List.of());
    List<HealthProblem> addonProblems = List.of();
    Callable<List<HealthProblem>> addons = () -> addonProblems;
    List<Acknowledgement> acknowledgements = List.of();
    Optional<Forecast> forecast = Optional.empty();
    boolean isReplicated = true;

    @Nullable
    String outage;

    static NodeState agent(String name, String reportingVersion, NodeProblem... problems) {
        var node = JsonMapper.shared().createObjectNode();
        node.withObject("/metadata")
                .put("name", name)
                .putObject("annotations")
                .put(NodeProblemJson.ANNOTATION, NodeProblemJson.annotation(reportingVersion, List.of(problems)));
        node.withObject("/status/nodeInfo").put("kubeletVersion", "v1");
        node.withArray("/status/conditions").addObject().put("type", "Ready").put("status", "True");
        return NodeState.of(node);
    }

    static ServerReport withHost(
            ServerReport report, List<NodeProblem> problems, Map<String, String> flags, Instant time) {
        return ServerReport.of(new ServerReport(
                        report.name(),
                        "v1",
                        report.replica(),
                        report.snapshots(),
                        VALID,
                        List.of(),
                        new TreeMap<>(),
                        List.of(),
                        new ServerReport.Host(problems, flags, Map.of(), time))
                .json());
    }

    void tested(String name, String address, RestoreTest test) {
        var snapshots = new SnapshotState(new Snapshots(NOW, null, test), false, false);
        peers.put(address, Optional.of(report(name, new Replica(false, true, 5000L, 10L, null), snapshots)));
    }

    static ServerReport report(String name, long appliedIndex) {
        return report(name, new Replica(false, true, appliedIndex, 10L, null), SnapshotState.NONE);
    }

    static ServerReport report(String name, Replica replica, SnapshotState snapshots) {
        return new ServerReport(name, "v1", replica, snapshots, VALID, List.of(), new TreeMap<>(), List.of(), NO_HOST);
    }

    static ServerReport withTasks(ServerReport report, List<TaskHealth> tasks) {
        return new ServerReport(
                report.name(),
                "v1",
                report.replica(),
                report.snapshots(),
                VALID,
                ServerReport.unhealthy(tasks),
                new TreeMap<>(),
                List.of(),
                NO_HOST);
    }

    static TaskHealth task(State state) {
        return new TaskHealth(
                "example", "", state, Duration.ofSeconds(12), "a reason", Optional.empty(), Optional.empty(), false);
    }

    ClusterStatus collect() {
        StatusCollector.Peers network = address -> {
            Optional<ServerReport> response = peers.get(address);
            if (response == null) {
                throw new ConnectException();
            }
            return response;
        };
        var listings = new StatusCollector.Listings(
                () -> nodes,
                workloads,
                () -> forecast,
                () -> acknowledgements,
                List.of(StatusSource.ofProblems("add-ons", addons)));
        return new StatusCollector("shop", new FakeProbe(), () -> self, network, listings, InstantSource.fixed(NOW))
                .collect();
    }

    private final class FakeProbe implements DatastoreProbe {
        @Override
        public boolean isReplicated() {
            return isReplicated;
        }

        @Override
        public Replica replica() {
            return self.replica();
        }

        @Override
        public List<Member> members(List<NodeState> known) {
            return members;
        }

        @Override
        public Usage usage() {
            return usage;
        }

        @Override
        public Optional<String> outage() {
            return Optional.ofNullable(outage);
        }

        @Override
        public String kind() {
            return isReplicated ? "etcd" : "PostgreSQL";
        }
    }
}
