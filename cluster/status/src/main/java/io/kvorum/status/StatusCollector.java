package io.kvorum.status;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.status.DatastoreProbe.Member;
import io.kvorum.status.DatastoreProbe.Usage;
import io.kvorum.status.forecast.Forecast;
import io.kvorum.status.rule.ClockOffsets;
import io.kvorum.status.workload.Availability;
import io.kvorum.status.workload.ClaimMonitor;
import io.kvorum.status.workload.WorkloadMonitor;
import io.kvorum.status.workload.WorkloadObjects;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queries the datastore, the API objects and the other servers in parallel. Needs no quorum, and every wait has a deadline. Thread-safe. */
final class StatusCollector {
    private static final Duration LIMIT = PeerClient.RESPONSE_LIMIT;
    /** The first call decodes every pod. */
    private static final Duration WORKLOAD_LIMIT = Duration.ofSeconds(10);

    private static final int MAX_FORMER_SERVERS = 6;

    private final DatastoreProbe datastore;
    private final Supplier<ServerReport> self;
    private final Peers peers;
    private final Listings listings;
    private final InstantSource clock;
    private final String site;
    private final WorkloadMonitor monitor = new WorkloadMonitor(System::nanoTime);

    /** The source of other servers' reports; see {@link PeerClient#report}. */
    interface Peers {
        Optional<ServerReport> report(String address) throws IOException;
    }

    /** The readers of API objects, and the checks of features. */
    record Listings(
            Callable<List<NodeState>> nodes,
            Callable<WorkloadObjects> workloads,
            Callable<Optional<Forecast>> forecast,
            Callable<List<Acknowledgement>> acknowledgements,
            List<StatusSource> features) {}

    private record Response(Optional<ServerReport> report, Duration clockAhead) {}

    /** The members, and the names of those that respond as servers of another cluster. */
    private record Members(List<Observation.Server> servers, List<String> foreign) {}

    StatusCollector(
            String site,
            DatastoreProbe datastore,
            Supplier<ServerReport> self,
            Peers peers,
            Listings listings,
            InstantSource clock) {
        this.site = site;
        this.datastore = datastore;
        this.self = self;
        this.peers = peers;
        this.listings = listings;
        this.clock = clock;
    }

    ClusterStatus collect() {
        List<BoundedCall<StatusSource.Report>> features = listings.features().stream()
                .map(source -> BoundedCall.start(WORKLOAD_LIMIT, source.check()))
                .toList();
        BoundedCall<List<Acknowledgement>> acknowledgements = BoundedCall.start(LIMIT, listings.acknowledgements());
        BoundedCall<Optional<Forecast>> forecast = BoundedCall.start(LIMIT, listings.forecast());
        BoundedCall<WorkloadObjects> workloads = BoundedCall.start(WORKLOAD_LIMIT, listings.workloads());
        BoundedCall<Optional<String>> outage = BoundedCall.start(LIMIT, datastore::outage);
        BoundedCall<Usage> usage = BoundedCall.start(LIMIT, datastore::usage);
        BoundedCall<List<NodeState>> listing = BoundedCall.start(LIMIT, listings.nodes());
        List<NodeState> known =
                datastore.isReplicated() ? List.of() : listing.within(LIMIT).orElse(List.of());
        Members members = query(datastore.members(known));
        List<Observation.Server> servers = members.servers();
        String reason = outage(outage, servers);
        Duration usageLimit = reason == null || datastore.isReplicated() ? LIMIT : Duration.ZERO;
        List<StatusSource.Report> reports = reports(features, reason == null);
        reports.add(splitBrain(members, listing.within(LIMIT).orElse(List.of())));
        Optional<WorkloadObjects> objects = workloads.within(WORKLOAD_LIMIT);
        objects.ifPresent(found -> reports.add(
                recreatedClaims(found, servers, listing.within(LIMIT).orElse(List.of()))));
        Optional<Availability> availability = objects.map(
                found -> availability(found, servers, PlannedChange.in(reports).restarting()));
        return new StatusAssessment(new Observation(
                        clock.instant(),
                        servers.stream()
                                .filter(server -> server.member().isSelf())
                                .map(Observation.Server::name)
                                .findFirst()
                                .orElseGet(() -> self.get().name()),
                        servers,
                        listing.within(LIMIT).orElse(null),
                        new Observation.Datastore(
                                datastore.kind(),
                                datastore.isReplicated(),
                                usage.within(usageLimit).orElse(Usage.UNKNOWN)),
                        reason,
                        reports,
                        availability.map(monitor::check).orElse(null),
                        availability.map(Availability::replicas).orElse(List.of()),
                        reason == null
                                ? forecast.within(LIMIT).flatMap(found -> found).orElse(null)
                                : null,
                        acknowledgements
                                .within(reason == null ? LIMIT : PeerClient.CONNECT_LIMIT)
                                .orElse(List.of())))
                .status(site);
    }

    ServerAvailability servers() {
        List<NodeState> known = datastore.isReplicated()
                ? List.of()
                : BoundedCall.start(LIMIT, listings.nodes()).within(LIMIT).orElse(List.of());
        return ServerAvailability.of(query(datastore.members(known)).servers(), datastore.isReplicated());
    }

    /**
     * After a reset, the other servers can return and form the previous cluster again. They find the reset server among their members, and
     * it finds them among its Nodes.
     */
    private StatusSource.Report splitBrain(Members members, List<NodeState> nodes) {
        DatastoreProbe.Replica own = datastore.replica();
        Set<String> names =
                members.servers().stream().map(Observation.Server::name).collect(Collectors.toSet());
        List<BoundedCall<Optional<String>>> requests = nodes.stream()
                .filter(node -> datastore.isReplicated()
                        && node.isServer()
                        && !node.isReady()
                        && !node.address().isEmpty()
                        && !names.contains(node.name()))
                .limit(MAX_FORMER_SERVERS)
                .map(node -> BoundedCall.start(
                        LIMIT,
                        () -> peers.report(node.address())
                                .filter(report -> report.replica().isConnected()
                                        && report.replica().isOfOtherClusterThan(own))
                                .map(_ -> node.name())))
                .toList();
        return new StatusSource.Report(
                Stream.concat(
                                members.foreign().stream(),
                                requests.stream()
                                        .flatMap(request -> request.within(LIMIT).flatMap(name -> name).stream()))
                        .map(name -> ProblemKind.SPLIT_BRAIN.of(
                                name,
                                "Server %s runs another cluster, because one of the two was reset or restored. Each cluster accepts its own writes."
                                        .formatted(name)))
                        .toList(),
                Map.of());
    }

    private static StatusSource.Report recreatedClaims(
            WorkloadObjects objects, List<Observation.Server> servers, List<NodeState> nodes) {
        Stream<NodeProblem> reported = Stream.concat(
                nodes.stream().flatMap(node -> node.problems().stream()),
                servers.stream()
                        .flatMap(server -> Stream.ofNullable(server.report()))
                        .flatMap(report -> report.host().problems().stream()));
        return new StatusSource.Report(
                ClaimMonitor.recreated(objects, reported.flatMap(problem -> problem.claims().stream())), Map.of());
    }

    /** A check that fails is a problem, because its result is unknown. During an outage of the datastore, it is a consequence. */
    private List<StatusSource.Report> reports(List<BoundedCall<StatusSource.Report>> calls, boolean hasDatastore) {
        List<StatusSource.Report> reports = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            StatusSource source = listings.features().get(i);
            HealthProblem incomplete = ProblemKind.CHECK_INCOMPLETE.of(
                    source.subject(), "The server failed to check the %s.".formatted(source.subject()));
            reports.add(calls.get(i)
                    .within(hasDatastore ? WORKLOAD_LIMIT : PeerClient.CONNECT_LIMIT)
                    .orElse(new StatusSource.Report(hasDatastore ? List.of(incomplete) : List.of(), source.unknown())));
        }
        return reports;
    }

    private Availability availability(WorkloadObjects objects, List<Observation.Server> servers, String restarting) {
        Set<String> unreachable =
                ServerAvailability.of(servers, datastore.isReplicated()).unreachable();
        Set<String> waiting = servers.stream()
                .flatMap(server -> Stream.ofNullable(server.report()))
                .flatMap(report -> report.waitingPods().keySet().stream())
                .collect(Collectors.toSet());
        return new Availability(objects, unreachable, waiting, restarting, clock.instant());
    }

    /**
     * Returns the reason why the datastore is unavailable, or null. Waits for a slow read only if the read can still succeed. A member
     * still reports its leader for a moment after the majority is lost.
     */
    private @Nullable String outage(BoundedCall<Optional<String>> read, List<Observation.Server> servers) {
        boolean canSucceed = datastore.replica().isConnected()
                && (!datastore.isReplicated() || new ServerCount(servers).hasReachableMajority());
        return read.within(canSucceed ? LIMIT : PeerClient.CONNECT_LIMIT)
                .orElse(Optional.of("the datastore does not respond"))
                .orElse(null);
    }

    /**
     * Queries the servers. Compares each replica's index only with an index that was read earlier, so that writes during the query do
     * not appear as lag.
     */
    private Members query(List<Member> members) {
        DatastoreProbe.Replica replica = datastore.replica();
        Long before = replica.appliedIndex();
        List<String> foreign = new ArrayList<>();
        List<Member> others =
                members.stream().filter(member -> !member.isSelf()).toList();
        List<BoundedCall<Response>> requests = others.stream()
                .map(member -> BoundedCall.start(LIMIT, () -> request(member)))
                .toList();
        List<Observation.Server> servers = new ArrayList<>();
        for (int i = 0; i < others.size(); i++) {
            Optional<Response> response = requests.get(i).within(LIMIT);
            if (response.flatMap(Response::report)
                    .filter(found -> found.replica().isOfOtherClusterThan(replica))
                    .isPresent()) {
                foreign.add(others.get(i).name());
                response = Optional.empty();
            }
            ServerReport report = response.flatMap(Response::report).orElse(null);
            servers.add(new Observation.Server(
                    others.get(i),
                    response.isPresent(),
                    report,
                    lag(before, report),
                    response.map(Response::clockAhead).orElse(Duration.ZERO)));
        }
        Long newest = servers.stream()
                .map(server -> server.report() == null
                        ? null
                        : server.report().replica().appliedIndex())
                .filter(Objects::nonNull)
                .max(Long::compare)
                .orElse(before);
        ServerReport own = self.get();
        members.stream()
                .filter(Member::isSelf)
                .forEach(member ->
                        servers.addFirst(new Observation.Server(member, true, own, lag(newest, own), Duration.ZERO)));
        return new Members(withoutAliases(servers), foreign);
    }

    private Response request(Member member) throws IOException {
        Instant sent = clock.instant();
        Optional<ServerReport> report = peers.report(member.address());
        return new Response(
                report,
                report.map(known -> known.host().time())
                        .map(time -> ClockOffsets.ahead(sent, time, clock.instant()))
                        .orElse(Duration.ZERO));
    }

    private static @Nullable Long lag(@Nullable Long reference, @Nullable ServerReport report) {
        Long applied = report == null ? null : report.replica().appliedIndex();
        return reference == null || applied == null ? null : Math.max(0, reference - applied);
    }

    /**
     * Removes duplicate servers. With an external datastore, a server is queried twice if its advertised address is not its Node's
     * address.
     */
    private List<Observation.Server> withoutAliases(List<Observation.Server> servers) {
        if (datastore.isReplicated()) {
            return servers;
        }
        List<Observation.Server> distinct = new ArrayList<>();
        for (Observation.Server server : servers) {
            distinct.removeIf(other -> other.name().equals(server.name()) && !other.isReachable());
            if (distinct.stream().noneMatch(other -> other.name().equals(server.name()))) {
                distinct.add(server);
            }
        }
        return distinct;
    }
}
