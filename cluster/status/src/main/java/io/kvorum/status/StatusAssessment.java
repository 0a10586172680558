package io.kvorum.status;

import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.Health;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.ClusterStatus.Task;
import io.kvorum.status.workload.WorkloadMonitor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the cluster's status and its problems from an {@link Observation}, without I/O. Immutable. */
final class StatusAssessment {
    private static final long MAX_LAG_ENTRIES = 1000;
    private static final int MAX_QUOTA_PERCENT = 80;
    /**
     * The remaining validity below which a certificate is a problem. Leaf certificates are renewed 120 days before they expire, so a
     * shorter validity means that renewal has failed.
     */
    private static final Duration MIN_VALIDITY = Duration.ofDays(30);

    private static final int MAX_NODES = 5;
    private static final int MAX_TASKS = 3;
    private static final int MAX_WORKLOADS = 20;
    private static final int MAX_PODS = 5;
    private static final int MAX_MESSAGE_LENGTH = 400;

    private final Observation seen;
    private final List<Observation.Server> servers;
    private final List<NodeState> nodes;
    private final ServerCount count;

    StatusAssessment(Observation seen) {
        this.seen = seen;
        this.servers = seen.servers().stream()
                .sorted(Comparator.comparing(Observation.Server::name))
                .toList();
        this.nodes = seen.nodes() == null ? List.of() : seen.nodes();
        this.count = new ServerCount(servers);
    }

    ClusterStatus status() {
        List<HealthProblem> problems = new ArrayList<>();
        outage().ifPresent(problems::add);
        seen.datastore().usage().alarms().forEach(alarm -> problems.add(alarm(alarm)));
        boolean isUnavailable = !problems.isEmpty();
        servers.forEach(server -> problem(server).ifPresent(problems::add));
        servers.forEach(server -> problems.addAll(taskProblems(server)));
        problems.addAll(nodeProblems());
        problems.addAll(workloadProblems());
        reports().forEach(report -> waitingPods(report).ifPresent(problems::add));
        problems.addAll(dnsProblems());
        problems.addAll(seen.addonProblems());
        problems.addAll(settingsProblems());
        Stream.of(
                        quotaProblem(),
                        overdue(ProblemKind.SNAPSHOT_OVERDUE, SnapshotState::isLocalOverdue, "saved"),
                        overdue(ProblemKind.SNAPSHOT_UPLOAD_OVERDUE, SnapshotState::isS3Overdue, "uploaded to S3"),
                        restoreProblem(),
                        certificateProblem())
                .flatMap(Optional::stream)
                .forEach(problems::add);
        WorkloadMonitor.Report workloads = seen.workloads();
        return new ClusterStatus(
                seen.time(),
                seen.reportedBy(),
                isUnavailable ? Health.UNAVAILABLE : problems.isEmpty() ? Health.HEALTHY : Health.DEGRADED,
                problems,
                quorum(),
                servers.stream().map(this::summary).toList(),
                nodes.stream().map(NodeState::summary).toList(),
                datastore(),
                new ClusterStatus.Snapshots(
                        newest(ClusterStatus.Snapshots::local),
                        newest(ClusterStatus.Snapshots::s3),
                        restoreTest().orElse(null)),
                nextExpiry().orElse(null),
                workloads == null ? null : new ClusterStatus.Workloads(workloads.total(), workloads.available()));
    }

    private Optional<HealthProblem> outage() {
        if (seen.outage() == null) {
            return Optional.empty();
        }
        if (!seen.datastore().isReplicated()) {
            return Optional.of(ProblemKind.DATASTORE_UNAVAILABLE.of(
                    "", "Writes fail on %s: %s.".formatted(seen.reportedBy(), seen.outage())));
        }
        return Optional.of(ProblemKind.QUORUM_LOST.of(
                "",
                count.hasReachableMajority()
                        ? "No quorum: %s has no leader, although %d of %d servers are reachable."
                                .formatted(seen.reportedBy(), count.reachable(), count.voters())
                        : "No quorum: writes need %d of %d servers, but %s reaches only %d."
                                .formatted(count.majority(), count.voters(), seen.reportedBy(), count.reachable())));
    }

    private static HealthProblem alarm(String message) {
        boolean isFull = message.equals(DatastoreProbe.Usage.NO_SPACE);
        return (isFull ? ProblemKind.DATASTORE_FULL : ProblemKind.DATASTORE_CORRUPT).of("", message);
    }

    private ClusterStatus.Quorum quorum() {
        boolean isPresent = seen.outage() == null;
        int needed = seen.datastore().isReplicated() ? count.majority() : 1;
        int serving = (int) servers.stream()
                .filter(server -> server.isConnected() && server.member().kind() != DatastoreProbe.Kind.WITNESS)
                .count();
        return new ClusterStatus.Quorum(
                isPresent,
                servers.stream()
                        .filter(this::isLeader)
                        .map(Observation.Server::name)
                        .findFirst()
                        .orElse(null),
                count.voters(),
                count.reachable(),
                isPresent ? Math.max(0, Math.min(count.connected() - needed, serving - 1)) : 0);
    }

    private boolean isLeader(Observation.Server server) {
        boolean hasOwnView = servers.stream()
                .noneMatch(each -> each.member().isSelf() && each.member().kind() == DatastoreProbe.Kind.WITHOUT_ETCD);
        if (seen.datastore().isReplicated() && hasOwnView) {
            return seen.outage() == null && server.member().isLeader();
        }
        return server.report() != null && server.report().replica().isLeader();
    }

    private ClusterStatus.Server summary(Observation.Server server) {
        String version = server.report() != null
                ? server.report().version()
                : nodes.stream()
                        .filter(node -> node.name().equals(server.name()))
                        .map(NodeState::version)
                        .findFirst()
                        .orElse(null);
        return new ClusterStatus.Server(
                server.name(),
                server.member().address(),
                role(server),
                server.isReachable(),
                version,
                server.lagEntries(),
                server.tasks());
    }

    private String role(Observation.Server server) {
        if (isLeader(server)) {
            return "leader";
        }
        return switch (server.member().kind()) {
            case FULL -> server.member().isLearner() ? "learner" : "follower";
            case WITNESS -> "witness";
            case WITHOUT_ETCD -> "control-plane";
        };
    }

    private Optional<HealthProblem> problem(Observation.Server server) {
        String name = server.name();
        if (!server.isReachable()) {
            return Optional.of(ProblemKind.SERVER_UNREACHABLE.of(
                    name,
                    "Server %s (%s) is unreachable."
                            .formatted(name, server.member().address())));
        }
        if (server.report() != null && server.report().replica().problem() != null) {
            return Optional.of(ProblemKind.SERVER_UNHEALTHY.of(
                    name,
                    "Server %s reports: %s."
                            .formatted(name, server.report().replica().problem())));
        }
        if (!server.isConnected() && seen.outage() == null && !server.member().isSelf()) {
            return Optional.of(ProblemKind.SERVER_DISCONNECTED.of(
                    name, "Server %s is running, but is not connected to the datastore.".formatted(name)));
        }
        return Optional.ofNullable(server.lagEntries())
                .filter(lag -> lag > MAX_LAG_ENTRIES)
                .map(lag -> ProblemKind.REPLICA_LAGGING.of(
                        name, "The replica of server %s is %d entries behind.".formatted(name, lag)));
    }

    /** Omits the tasks that are retrying, because they are the consequence of another problem, such as a lost quorum. */
    private static List<HealthProblem> taskProblems(Observation.Server server) {
        List<HealthProblem> broken = Stream.ofNullable(server.tasks())
                .flatMap(List::stream)
                .filter(Task::isBroken)
                .map(task -> ProblemKind.TASK_BROKEN.of(
                        server.name() + "/" + task.name(),
                        sentence("A background task of server %s is broken".formatted(server.name()), task.message())))
                .toList();
        return limited(
                broken,
                MAX_TASKS,
                _ -> ProblemKind.TASK_BROKEN.of(
                        server.name(), "More background tasks of server %s are broken.".formatted(server.name())));
    }

    private List<HealthProblem> nodeProblems() {
        if (seen.nodes() == null) {
            return List.of(ProblemKind.NODES_UNKNOWN.of(
                    "", "The API server of %s did not list the nodes.".formatted(seen.reportedBy())));
        }
        List<HealthProblem> notReady = nodes.stream()
                .filter(node -> !node.isReady())
                .map(node -> ProblemKind.NODE_NOT_READY.of(
                        node.name(), sentence("Node %s is not ready".formatted(node.name()), node.readyMessage())))
                .toList();
        return limited(
                notReady,
                MAX_NODES,
                total -> ProblemKind.NODE_NOT_READY.of("", "In total, %d nodes are not ready.".formatted(total)));
    }

    private List<HealthProblem> workloadProblems() {
        if (seen.workloads() == null) {
            return List.of(ProblemKind.WORKLOADS_UNKNOWN.of(
                    "", "The API server of %s did not list the workloads.".formatted(seen.reportedBy())));
        }
        ProblemKind kind = ProblemKind.WORKLOAD_UNAVAILABLE;
        List<HealthProblem> unavailable = seen.workloads().unavailable().stream()
                .map(workload -> kind.of(
                        workload.name().path(), sentence(workload.name() + " has no available pod", workload.cause())))
                .toList();
        return limited(
                unavailable,
                MAX_WORKLOADS,
                total -> kind.of("", "In total, %d workloads have no available pod.".formatted(total)));
    }

    private static Optional<HealthProblem> waitingPods(ServerReport report) {
        if (report.waitingPods().isEmpty()) {
            return Optional.empty();
        }
        String pods = report.waitingPods().entrySet().stream()
                .limit(MAX_PODS)
                .map(pod -> "%s (%s)".formatted(pod.getKey(), pod.getValue()))
                .collect(Collectors.joining("; "));
        String rest = report.waitingPods().size() > MAX_PODS ? "; and others" : "";
        return Optional.of(ProblemKind.PODS_AWAIT_QUORUM.of(
                report.name(), "Pods on %s wait for the quorum: %s%s.".formatted(report.name(), pods, rest)));
    }

    /** Also reads the servers' tasks, because a node cannot update its conditions without a quorum. */
    private List<HealthProblem> dnsProblems() {
        SortedMap<String, String> failures = new TreeMap<>();
        for (NodeState node : nodes) {
            if (node.isReady() && node.dnsFailure() != null) {
                failures.put(node.name(), node.dnsFailure());
            }
        }
        reports()
                .forEach(report -> Stream.ofNullable(report.tasks())
                        .flatMap(List::stream)
                        .filter(task -> task.name().equals("dns-start") && !task.isBroken())
                        .forEach(task -> failures.putIfAbsent(report.name(), task.message())));
        ProblemKind kind = ProblemKind.DNS_UNAVAILABLE;
        List<HealthProblem> problems = failures.entrySet().stream()
                .map(node -> kind.of(
                        node.getKey(),
                        sentence("Pods on node %s cannot resolve names".formatted(node.getKey()), node.getValue())))
                .toList();
        return limited(
                problems, MAX_NODES, total -> kind.of("", "In total, %d nodes have no cluster DNS.".formatted(total)));
    }

    /** Prefers a server's own report, because a server may have no Node. */
    private List<HealthProblem> settingsProblems() {
        SortedMap<String, List<String>> settings = new TreeMap<>();
        nodes.forEach(node -> settings.put(node.name(), node.unsupportedSettings()));
        reports().forEach(report -> settings.put(report.name(), report.unsupportedSettings()));
        ProblemKind kind = ProblemKind.SETTINGS_UNSUPPORTED;
        List<HealthProblem> problems = settings.entrySet().stream()
                .filter(node -> !node.getValue().isEmpty())
                .map(node -> kind.of(
                        node.getKey(),
                        sentence(
                                "Node %s has settings that have no effect".formatted(node.getKey()),
                                String.join(", ", node.getValue()))))
                .toList();
        return limited(
                problems,
                MAX_NODES,
                total -> kind.of("", "In total, %d nodes have settings that have no effect.".formatted(total)));
    }

    /** @param summary returns the last sentence of a list that is too long, given the size of that list */
    private static List<HealthProblem> limited(
            List<HealthProblem> problems, int limit, IntFunction<HealthProblem> summary) {
        return problems.size() <= limit
                ? problems
                : Stream.concat(problems.stream().limit(limit), Stream.of(summary.apply(problems.size())))
                        .toList();
    }

    /** Shortens the detail, which another host has written. */
    static String sentence(String problem, String detail) {
        String text = detail.length() <= MAX_MESSAGE_LENGTH ? detail : detail.substring(0, MAX_MESSAGE_LENGTH) + "...";
        return problem + (text.isEmpty() ? "" : ": " + text) + (text.endsWith(".") ? "" : ".");
    }

    /** Reports the largest replica, because any member that exceeds the quota raises the alarm. */
    private ClusterStatus.Datastore datastore() {
        DatastoreProbe.Usage usage = seen.datastore().usage();
        Long size = reports()
                .map(report -> report.replica().sizeBytes())
                .filter(Objects::nonNull)
                .max(Long::compare)
                .orElse(usage.sizeBytes());
        return new ClusterStatus.Datastore(seen.datastore().kind(), size, usage.quotaBytes());
    }

    private Optional<HealthProblem> quotaProblem() {
        ClusterStatus.Datastore datastore = datastore();
        if (datastore.sizeBytes() == null || datastore.quotaBytes() == null || datastore.quotaBytes() <= 0) {
            return Optional.empty();
        }
        long percent = datastore.sizeBytes() * 100 / datastore.quotaBytes();
        return percent < MAX_QUOTA_PERCENT
                ? Optional.empty()
                : Optional.of(ProblemKind.DATASTORE_NEAR_QUOTA.of(
                        "", "The datastore uses %d%% of its quota.".formatted(percent)));
    }

    private @Nullable Instant newest(Function<ClusterStatus.Snapshots, @Nullable Instant> time) {
        return reports()
                .flatMap(report ->
                        Stream.ofNullable(time.apply(report.snapshots().latest())))
                .max(Instant::compareTo)
                .orElse(null);
    }

    private Optional<HealthProblem> overdue(ProblemKind kind, Predicate<SnapshotState> isOverdue, String action) {
        List<String> names = reports()
                .filter(report -> isOverdue.test(report.snapshots()))
                .map(ServerReport::name)
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(kind.of(
                        "",
                        "The last two scheduled snapshots of %s were not %s."
                                .formatted(String.join(", ", names), action)));
    }

    /**
     * Returns the restore test to report. Each server tests its own snapshots, so a failure on one server takes precedence over a later
     * success on another.
     */
    private Optional<RestoreTest> restoreTest() {
        return reports()
                .flatMap(report -> Stream.ofNullable(report.snapshots().latest().restoreTest()))
                .max(Comparator.comparing(RestoreTest::isFailed).thenComparing(RestoreTest::time));
    }

    private Optional<HealthProblem> restoreProblem() {
        return restoreTest()
                .filter(RestoreTest::isFailed)
                .map(test -> ProblemKind.RESTORE_TEST_FAILED.of(
                        "", "The restore test of snapshot %s failed: %s.".formatted(test.snapshot(), test.message())));
    }

    private Optional<Certificate> nextExpiry() {
        return reports()
                .flatMap(report -> Stream.ofNullable(report.nextExpiry())
                        .map(own -> new Certificate(own.name() + " on " + report.name(), own.expires())))
                .min(Comparator.comparing(Certificate::expires));
    }

    private Optional<HealthProblem> certificateProblem() {
        return nextExpiry()
                .filter(next -> next.expires().isBefore(seen.time().plus(MIN_VALIDITY)))
                .map(next -> ProblemKind.CERTIFICATE_EXPIRING.of(
                        "",
                        "Certificate %s %s at %s."
                                .formatted(
                                        next.name(),
                                        next.expires().isAfter(seen.time()) ? "expires" : "expired",
                                        next.expires())));
    }

    private Stream<ServerReport> reports() {
        return servers.stream().flatMap(server -> Stream.ofNullable(server.report()));
    }
}
