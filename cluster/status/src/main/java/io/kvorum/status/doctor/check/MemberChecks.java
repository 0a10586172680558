package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.facts.NodeFacts;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.doctor.facts.ServerProfile;
import io.kvorum.status.doctor.facts.ServerReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Judges the members of the embedded etcd. */
final class MemberChecks {
    static final String REJOIN = "To use it as a server again, see docs/operating/recovery.md#rejoining-a-server.";

    private static final String NO_ETCD = "the cluster does not use embedded etcd";

    private MemberChecks() {}

    /** Returns the members under the names of their Ready Nodes, because a renamed server keeps its member's name. */
    static Fact<List<ServerReport.Member>> underCurrentNames(Facts facts) {
        List<String> ready = readyNodes(facts);
        Map<String, String> names = new HashMap<>();
        facts.nodeList().known().stream()
                .flatMap(list -> list.path("items").valueStream())
                .map(node -> node.path("metadata"))
                .filter(node -> ready.contains(node.path("name").asString(""))
                        && node.path("labels").has("node-role.kubernetes.io/etcd"))
                .forEach(node -> names.put(
                        node.path("annotations")
                                .path("etcd.k3s.cattle.io/node-name")
                                .asString("")
                                .replaceFirst("-[^-]*$", ""),
                        node.path("name").asString("")));
        return facts.members()
                .map(all -> all.stream()
                        .map(member -> member.node().isEmpty() || ready.contains(member.node())
                                ? member
                                : new ServerReport.Member(
                                        member.id(),
                                        names.getOrDefault(member.node(), member.node()),
                                        member.address(),
                                        member.isLearner()))
                        .toList());
    }

    /** Returns the Nodes that are not Ready and have the address of a Ready one, as after a rename. */
    static List<String> formerNames(Facts facts) {
        List<NodeFacts> nodes = facts.nodes().known().orElse(List.of());
        List<String> ready = readyNodes(facts);
        return nodes.stream()
                .filter(node -> !ready.contains(node.name())
                        && nodes.stream()
                                .anyMatch(other -> ready.contains(other.name())
                                        && other.address().equals(node.address())))
                .map(NodeFacts::name)
                .toList();
    }

    private static List<String> readyNodes(Facts facts) {
        return facts.nodes().known().orElse(List.of()).stream()
                .filter(node -> node.conditions().contains("Ready"))
                .map(NodeFacts::name)
                .toList();
    }

    static CheckResult withoutNode(
            String self,
            Fact<List<ServerReport.Member>> members,
            Fact<List<NodeFacts>> nodes,
            SortedMap<String, Fact<ServerProfile>> profiles,
            List<Peer> peers) {
        if (members.known().filter(List::isEmpty).isPresent()) {
            return CheckResult.notApplicable("members", NO_ETCD);
        }
        var result = new ResultBuilder("members");
        List<ServerReport.Member> known =
                result.require("etcd members", members).orElse(List.of());
        result.require("Nodes", nodes).ifPresent(all -> {
            Set<String> expected = all.stream().map(NodeFacts::name).collect(Collectors.toCollection(HashSet::new));
            profiles.values().stream()
                    .flatMap(profile -> profile.known().stream())
                    .filter(profile -> !profile.runsAgent())
                    .forEach(profile -> expected.add(profile.name()));
            known.stream()
                    .filter(member -> !expected.contains(member.node()))
                    .forEach(member -> result.add(withoutNode(self, member, peers)));
        });
        return result.build("every etcd member has a Node");
    }

    private static Finding withoutNode(String self, ServerReport.Member member, List<Peer> peers) {
        String problem = "etcd member %s (%s) at %s has no Node"
                .formatted(member.id(), member.node().isEmpty() ? "never started" : member.node(), member.address());
        boolean isRunning = member.node().equals(self)
                || peers.stream().anyMatch(peer -> peer.address().equals(member.address()) && peer.hasOpenPort());
        if (isRunning) {
            return new Finding(
                    Finding.Severity.WARNING,
                    problem,
                    "Its kubelet has not registered. If the server is not just starting, restart it and read its log.",
                    member.node().isEmpty() ? member.address() : member.node(),
                    FixCommands.RESTART_SERVER);
        }
        return new Finding(
                Finding.Severity.errorIf(!member.isLearner()),
                problem,
                "It is unreachable and kubectl does not show it, but %s. Remove it if its server will not return."
                        .formatted(member.isLearner() ? "it is still a learner" : "it counts towards quorum"),
                self,
                "etcdctl member remove " + FixCommands.quote(member.id()));
    }

    /** @param omitted the nodes that another check reports */
    static List<Finding> withoutMember(Facts facts, List<String> omitted) {
        return nodesWithoutMember(underCurrentNames(facts), facts.nodeList()).stream()
                .filter(node -> !omitted.contains(node) && !formerNames(facts).contains(node))
                .map(node -> new Finding(
                        Finding.Severity.WARNING,
                        "server Node %s has no etcd member".formatted(node),
                        "Its member was removed, for example by a restore, so it does not count towards quorum. %s Delete the Node only if the server will not return."
                                .formatted(REJOIN),
                        facts.local().name(),
                        "kubectl delete node " + FixCommands.quote(node)))
                .toList();
    }

    /** Returns the Nodes with the etcd role that have no member; empty if the members are unknown. */
    static List<String> nodesWithoutMember(Fact<List<ServerReport.Member>> members, Fact<JsonNode> nodeList) {
        List<String> names = members.known().orElse(List.of()).stream()
                .map(ServerReport.Member::node)
                .toList();
        return nodeList.known().filter(_ -> !names.isEmpty()).stream()
                .flatMap(list -> list.path("items").valueStream())
                .filter(node -> node.at("/metadata/labels").has("node-role.kubernetes.io/etcd"))
                .map(node -> node.at("/metadata/name").asString(""))
                .filter(node -> !names.contains(node))
                .toList();
    }

    /** @param url the URL at which a new server can join */
    static CheckResult count(Fact<List<ServerReport.Member>> members, String url) {
        if (members.known().filter(List::isEmpty).isPresent()) {
            return CheckResult.notApplicable("server-count", NO_ETCD);
        }
        var result = new ResultBuilder("server-count");
        long voters = result.require("etcd members", members).orElse(List.of()).stream()
                .filter(member -> !member.isLearner())
                .count();
        if (voters > 0 && voters % 2 == 0) {
            result.add(new Finding(
                    Finding.Severity.WARNING,
                    "the cluster has an even number of servers: " + voters,
                    "Quorum needs %d of them, so the cluster tolerates no more failures than with %d. Add a server, or remove one with kubectl delete node. The new host needs a copy of this server's /etc/rancher/k3s/config.yaml and flags, of server/token as ./token, and of the release's install.sh."
                            .formatted(voters / 2 + 1, voters - 1),
                    "a new host",
                    "sh install.sh server --server %s --token-file \"$PWD/token\"".formatted(FixCommands.quote(url))));
        }
        return result.build("the number of voting members is odd: " + voters);
    }
}
