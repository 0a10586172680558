package io.kvorum.status.doctor.check;

import io.kvorum.model.UrlHost;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.facts.LocalNode;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.doctor.facts.ServerProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs all checks, in the order of the report. A node that accepts no connection is reported by one check, and the other checks cover
 * the remaining nodes. Immutable.
 */
public final class Checks {
    private final Facts facts;
    private final LocalNode local;
    private final List<String> unreachable;
    private final StatusProblems problems;

    private Checks(Facts facts) {
        this.facts = facts;
        this.local = facts.local();
        this.unreachable = names(peer -> !peer.hasOpenPort());
        this.problems = local.server() == null
                ? StatusProblems.ofAgent(
                        local.name(),
                        local.service().isRunning() ? facts.nodeList() : Fact.unknown("the agent is not running"))
                : StatusProblems.ofServer(local.name(), facts.status());
    }

    /** @param addresses further load balancer addresses that the certificates must have */
    public static List<CheckResult> judge(Facts facts, List<String> addresses) {
        var checks = new Checks(facts);
        List<CheckResult> results = new ArrayList<>(checks.ofAnyNode());
        LocalNode.Server server = facts.local().server();
        if (server == null) {
            Stream.of(
                            "certificate",
                            "flags",
                            "members",
                            "server-count",
                            "snapshot",
                            "backups",
                            "targets",
                            "volumes",
                            "webhooks",
                            "placement",
                            "workloads")
                    .forEach(check -> results.add(CheckResult.notApplicable(check, "run k3s doctor on a server")));
        } else {
            results.addAll(checks.ofServer(server, addresses));
        }
        boolean hasNoServer = ServiceCheck.isUnanswered(facts.nodeList());
        return checks.problems.addTo(results).stream()
                .map(result -> hasNoServer ? result.failedIfSkipped() : result)
                .toList();
    }

    private List<CheckResult> ofAnyNode() {
        var hosts = reachable(facts.hosts());
        String service = local.service().name();
        List<String> removed = Stream.concat(
                        MemberChecks.nodesWithoutMember(MemberChecks.underCurrentNames(facts), facts.nodeList())
                                .stream(),
                        MemberChecks.formerNames(facts).stream())
                .toList();
        return List.of(
                ServiceCheck.judge(local.name(), local.service(), facts.localApi(), facts.status())
                        .with(ServiceCheck.missingAddress(
                                local.name(), facts.hosts().get(local.name())))
                        .with(ServiceCheck.rejectedAgent(local, facts.nodeList()))
                        .with(facts.isSqliteDamaged() ? List.of(ServiceCheck.damagedSqlite(local.name())) : List.of()),
                SettingsCheck.judge(
                        local.name(),
                        local.service().unsupportedSettings(),
                        facts.status().known().isPresent()),
                new NodeCheck(facts).judge(missingPeers()),
                local.server() == null
                        ? TaskCheck.ofAgent(local.name(), facts.agentTasks(), service)
                        : notingUnreachableServers(problems.check("tasks", TaskCheck.VERIFIED)),
                notingUnreachableServers(HostChecks.fsync(hosts)),
                HostChecks.disk(hosts, facts.nodes()).without(unreachable),
                HostChecks.memory(hosts, facts.nodes()).without(unreachable),
                network(unreachable, NetworkChecks::clock),
                network(names(peer -> peer.respondsToNothing() || removed.contains(peer.name())), NetworkChecks::ports),
                network(unreachable, checks -> checks.mtu(hosts)),
                problems.check("pod-network", "no probe of the pod network fails")
                        .without(unreachable));
    }

    private List<CheckResult> ofServer(LocalNode.Server server, List<String> addresses) {
        return List.of(
                notingUnreachableServers(CertificateCheck.judge(
                        without(reachable(facts.certificateNames()), "witness", ServerProfile.WITHOUT_API),
                        facts.profiles(),
                        facts.nodes(),
                        addresses)),
                notingUnreachableServers(FlagCheck.judge(reachable(facts.profiles()))),
                MemberChecks.withoutNode(
                                local.name(),
                                MemberChecks.underCurrentNames(facts),
                                facts.nodes(),
                                facts.profiles(),
                                facts.peers())
                        .with(MemberChecks.withoutMember(facts, names(Peer::respondsToNothing))),
                MemberChecks.count(
                        facts.members(),
                        "https://%s:%d"
                                .formatted(
                                        UrlHost.of(local.host().address()),
                                        server.url().getPort())),
                notingUnreachableServers(HostChecks.snapshots(without(reachable(facts.hosts()), "witness"))),
                problems.check(
                        "backups", "every local-path volume has a backup or waits for its first, and backups succeed"),
                TargetCheck.judge(local.name(), facts.targets()),
                problems.check("volumes", "no replicated volume lacks a current copy"),
                WebhookCheck.judge(local.name(), facts.webhooks()),
                PlacementCheck.judge(local.name(), facts.placement(), facts.nodeList()),
                problems.check("workloads", "no workload has been without an available pod for a minute"));
    }

    private CheckResult notingUnreachableServers(CheckResult result) {
        return result.without(names(peer -> peer.isServer() && !peer.hasOpenPort()));
    }

    private CheckResult network(List<String> omitted, Function<NetworkChecks, CheckResult> check) {
        List<Peer> peers = facts.peers().stream()
                .filter(peer -> !omitted.contains(peer.name()))
                .toList();
        CheckResult result = check.apply(new NetworkChecks(local.name(), peers, missingPeers(), backends()));
        return result.status() == CheckResult.Status.NOT_APPLICABLE && !omitted.isEmpty()
                ? CheckResult.notApplicable(result.check(), "no other node is reachable")
                : result.without(omitted);
    }

    /** Omits the servers that have one of these flags. */
    private <T> SortedMap<String, T> without(SortedMap<String, T> byNode, String... flags) {
        TreeMap<String, T> rest = new TreeMap<>(byNode);
        facts.profiles()
                .forEach((node, profile) -> profile.known()
                        .filter(known ->
                                Stream.of(flags).anyMatch(flag -> known.flags().containsKey(flag)))
                        .ifPresent(_ -> rest.remove(node)));
        return rest;
    }

    private Map<String, String> backends() {
        Map<String, String> backends = new TreeMap<>();
        facts.nodeList().known().stream()
                .flatMap(list -> list.path("items").valueStream())
                .map(node -> node.path("metadata"))
                .forEach(node -> backends.put(
                        node.path("name").asString(""),
                        node.path("annotations")
                                .path("flannel.alpha.coreos.com/backend-type")
                                .asString("")));
        return backends;
    }

    private <T> SortedMap<String, T> reachable(SortedMap<String, T> byNode) {
        TreeMap<String, T> rest = new TreeMap<>(byNode);
        unreachable.forEach(rest::remove);
        return rest;
    }

    private List<String> names(Predicate<Peer> filter) {
        return facts.peers().stream().filter(filter).map(Peer::name).toList();
    }

    private String missingPeers() {
        return facts.unprobedNodes() > 0
                ? "%d agents are beyond the limit of one run; run k3s doctor on them".formatted(facts.unprobedNodes())
                : facts.nodes().reason();
    }
}
