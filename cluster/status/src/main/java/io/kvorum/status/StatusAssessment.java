package io.kvorum.status;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.Health;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.ClusterStatus.Task;
import io.kvorum.status.forecast.Failover;
import io.kvorum.status.workload.ServiceMonitor;
import io.kvorum.status.workload.WorkloadMonitor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** Derives the cluster's status and its problems from an {@link Observation}, without I/O. Immutable. */
final class StatusAssessment {
    private static final long MAX_LAG_ENTRIES = 1000;
    private static final int MAX_QUOTA_PERCENT = 80;
    /**
     * The remaining validity below which a certificate is a problem. Leaf certificates are renewed 120 days before they expire, so a
     * shorter validity means that renewal has failed.
     */
    private static final Duration MIN_VALIDITY = Duration.ofDays(30);

    private static final int MAX_TASKS = 3;
    private static final int MAX_WORKLOADS = 20;
    private static final int MAX_PODS = 5;
    private static final int MAX_MESSAGE_LENGTH = 400;

    private final Observation seen;
    private final List<Observation.Server> servers;
    private final List<NodeState> nodes;
    private final ServerCount count;
    private final NodeAssessment ofNodes;

    StatusAssessment(Observation seen) {
        this.seen = seen;
        this.servers = seen.servers().stream()
                .sorted(Comparator.comparing(Observation.Server::name))
                .toList();
        this.nodes = seen.nodes() == null ? List.of() : seen.nodes();
        this.count = new ServerCount(servers);
        this.ofNodes = new NodeAssessment(servers, nodes);
    }

    ClusterStatus status(String site) {
        Optional<Failover> failover = failover();
        Map<Boolean, List<HealthProblem>> byAcknowledgement = Stream.concat(
                        problems().stream(), failover.stream().flatMap(found -> found.problems().stream()))
                .collect(Collectors.partitioningBy(this::isAcknowledged));
        Map<Boolean, List<HealthProblem>> byAdvice = byAcknowledgement.getOrDefault(false, List.of()).stream()
                .collect(Collectors.partitioningBy(problem -> problem.severity() == Severity.ADVICE));
        List<HealthProblem> problems = byAdvice.getOrDefault(false, List.of());
        Map<String, JsonNode> fields = new TreeMap<>();
        seen.features().forEach(report -> fields.putAll(report.fields()));
        fields.put(Failover.FIELD, failover.<JsonNode>map(StatusJson::write).orElse(NullNode.getInstance()));
        WorkloadMonitor.Report workloads = seen.workloads();
        return new ClusterStatus(
                seen.time(),
                seen.reportedBy(),
                Health.of(problems),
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
                workloads == null ? null : new ClusterStatus.Workloads(workloads.total(), workloads.available()),
                site,
                virtualIps(),
                byAdvice.getOrDefault(true, List.of()),
                byAcknowledgement.getOrDefault(true, List.of()),
                fields);
    }

    private List<HealthProblem> problems() {
        List<HealthProblem> problems = new ArrayList<>();
        outage().ifPresent(problems::add);
        seen.datastore().usage().alarms().forEach(alarm -> problems.add(alarm(alarm)));
        servers.forEach(server -> problem(server).ifPresent(problems::add));
        servers.forEach(server -> problems.addAll(taskProblems(server)));
        reports().forEach(report -> undelivered(report).ifPresent(problems::add));
        problems.addAll(nodeProblems());
        problems.addAll(workloadProblems());
        reports().forEach(report -> waitingPods(report).ifPresent(problems::add));
        PlannedChange planned = PlannedChange.in(seen.features());
        ofNodes.others().stream().filter(problem -> !planned.changes(problem)).forEach(problems::add);
        problems.addAll(releaseProblems());
        Stream.of(
                        serverCountProblem(),
                        quotaProblem(),
                        overdue(ProblemKind.SNAPSHOT_OVERDUE, SnapshotState::isLocalOverdue, "saved"),
                        overdue(ProblemKind.SNAPSHOT_UPLOAD_OVERDUE, SnapshotState::isS3Overdue, "uploaded to S3"),
                        restoreProblem(),
                        certificateProblem())
                .flatMap(Optional::stream)
                .forEach(problems::add);
        seen.features().forEach(report -> problems.addAll(report.problems()));
        WorkloadMonitor.Report workloads = seen.workloads();
        problems.removeIf(problem -> workloads != null && ServiceMonitor.isConsequence(problem, workloads));
        return problems;
    }

    /** Returns empty if it is unknown. Nothing survives the loss of the only node, which needs no advice. */
    private Optional<Failover> failover() {
        if (seen.outage() != null || seen.workloads() == null || seen.nodes() == null) {
            return Optional.empty();
        }
        if (nodes.size() < 2) {
            return Optional.of(new Failover(seen.replicas().size(), 0, List.of()));
        }
        var controlPlane = new Failover.ControlPlane(
                servers.stream()
                        .filter(this::isEssential)
                        .map(Observation.Server::name)
                        .collect(Collectors.toSet()),
                !servers.stream().allMatch(Observation.Server::isConnected));
        return Optional.ofNullable(seen.forecast()).map(found -> Failover.of(found, seen.replicas(), controlPlane));
    }

    /** Returns true if the loss of this server would end the quorum, or leave no API server. */
    private boolean isEssential(Observation.Server server) {
        boolean endsQuorum = seen.datastore().isReplicated()
                && ServerCount.isVoter(server)
                && count.connected() - 1 < count.majority();
        return endsQuorum
                || servers.stream().noneMatch(other -> !other.name().equals(server.name()) && servesApi(other));
    }

    private boolean servesApi(Observation.Server server) {
        return server.isConnected()
                && server.member().kind() != DatastoreProbe.Kind.WITNESS
                && nodes.stream()
                        .noneMatch(node -> node.name().equals(server.name())
                                && node.roles().contains("etcd")
                                && !node.roles().contains("control-plane"));
    }

    private List<HealthProblem> releaseProblems() {
        Map<String, String> versions = new TreeMap<>();
        nodes.forEach(node -> versions.put(node.name(), node.version()));
        reports().forEach(report -> versions.put(report.name(), report.version()));
        return versions.entrySet().stream()
                .flatMap(node -> ReleaseWindow.refusal("Node " + node.getKey(), node.getValue())
                        .map(reason -> ProblemKind.RELEASE_UNSUPPORTED.of(node.getKey(), reason + "."))
                        .stream())
                .toList();
    }

    private boolean isAcknowledged(HealthProblem problem) {
        return seen.acknowledgements().stream().anyMatch(each -> each.covers(problem, seen.time()));
    }

    private List<ClusterStatus.VirtualIp> virtualIps() {
        return reports()
                .flatMap(report -> report.host().virtualIps().keySet().stream())
                .distinct()
                .sorted()
                .map(address -> new ClusterStatus.VirtualIp(
                        address,
                        reports()
                                .filter(report -> report.host().virtualIps().getOrDefault(address, false))
                                .map(ServerReport::name)
                                .toList()))
                .toList();
    }

    /** Two voters are worse than one, because the failure of either stops writes. */
    private Optional<HealthProblem> serverCountProblem() {
        int voters = count.voters();
        if (!seen.datastore().isReplicated() || voters == 0 || voters % 2 == 1) {
            return Optional.empty();
        }
        return Optional.of(
                voters == 2
                        ? ProblemKind.EVEN_SERVER_COUNT
                                .of("", "The cluster has two voting servers, so writes stop if either fails.")
                                .with(Severity.WARNING)
                        : ProblemKind.EVEN_SERVER_COUNT.of(
                                "",
                                "The cluster has %d voting servers, and tolerates no more failures than with %d."
                                        .formatted(voters, voters - 1)));
    }

    private Optional<HealthProblem> outage() {
        if (seen.outage() == null) {
            return unwritableMajority();
        }
        if (seen.datastore().isReplicated() && count.voters() == 1 && count.reachable() == 1) {
            return Optional.of(ProblemKind.DATASTORE_UNAVAILABLE.of(
                    "", "Writes fail, because the only etcd member does not respond in time."));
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

    /** A member with a full disk still serves reads, so only its report shows that it commits nothing. */
    private Optional<HealthProblem> unwritableMajority() {
        List<String> names = servers.stream()
                .filter(server -> ServerCount.isVoter(server) && server.isConnected())
                .filter(server ->
                        server.report() != null && server.report().replica().problem() != null)
                .map(Observation.Server::name)
                .toList();
        return seen.datastore().isReplicated()
                        && !names.isEmpty()
                        && count.connected() - names.size() < count.majority()
                ? Optional.of(ProblemKind.DATASTORE_UNAVAILABLE.of(
                        "", "Writes fail, because %s cannot store them.".formatted(String.join(" and ", names))))
                : Optional.empty();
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
                    "Server %s (%s) is unreachable.%s"
                            .formatted(name, server.member().address(), consequences(server))));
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

    private String consequences(Observation.Server unreachable) {
        boolean isAtLimit = seen.outage() == null && quorum().toleratedFailures() == 0;
        return (ofNodes.isNotReady(unreachable.name()) ? " Its node is not ready." : "")
                + (isAtLimit ? " Writes stop if another server fails." : "");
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

    /** It is advice, because a notification about it could not be delivered either. */
    private static Optional<HealthProblem> undelivered(ServerReport report) {
        return report.tasks().stream()
                .filter(task -> !task.isBroken() && task.name().equals("notification-delivery"))
                .map(task -> ProblemKind.NOTIFICATIONS_UNDELIVERED.of(
                        report.name(),
                        sentence("Server %s cannot deliver notifications".formatted(report.name()), task.message())))
                .findFirst();
    }

    private List<HealthProblem> nodeProblems() {
        if (seen.nodes() == null) {
            return List.of(ProblemKind.NODES_UNKNOWN.of(
                    "", "The API server of %s did not list the nodes.".formatted(seen.reportedBy())));
        }
        return ofNodes.readiness();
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

    /** @param summary returns the last sentence of a list that is too long, given the size of that list */
    static List<HealthProblem> limited(List<HealthProblem> problems, int limit, IntFunction<HealthProblem> summary) {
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
