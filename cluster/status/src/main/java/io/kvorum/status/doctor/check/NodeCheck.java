package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.facts.LocalNode;
import io.kvorum.status.doctor.facts.NodeContents;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.rule.FlagDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Reports each host that does not respond at all, with the consequences. Immutable. */
record NodeCheck(Facts facts) {
    /** @param missingPeers the reason why there may be more nodes; empty if all are known */
    CheckResult judge(String missingPeers) {
        if (facts.peers().isEmpty() && missingPeers.isEmpty()) {
            return CheckResult.notApplicable("nodes", "the cluster has no other node");
        }
        var result = new ResultBuilder("nodes");
        if (!missingPeers.isEmpty()) {
            result.skip("other nodes", missingPeers);
        }
        facts.peers().stream()
                .filter(Peer::respondsToNothing)
                .map(this::finding)
                .forEach(result::add);
        return result.build("the hosts of all other nodes respond");
    }

    private Finding finding(Peer peer) {
        List<String> sentences =
                new ArrayList<>(List.of("The host is off or disconnected; check its power and network."));
        if (facts.local().server() == null && peer.isServer()) {
            sentences.add(
                    "If it has another address now, run the install script on this agent with that address in --server.");
        }
        JsonNode quorum =
                facts.status().known().orElse(MissingNode.getInstance()).path("quorum");
        boolean hasQuorum = quorum.path("present").asBoolean(true);
        if (MemberChecks.nodesWithoutMember(MemberChecks.underCurrentNames(facts), facts.nodeList())
                .contains(peer.name())) {
            sentences.add("It has no etcd member. " + MemberChecks.REJOIN);
        } else if (peer.isServer()
                && hasQuorum
                && quorum.path("toleratedFailures").asInt(1) == 0) {
            sentences.add("Writes stop if another server fails.");
        }
        Optional<NodeContents> contents = facts.lostNodes().known().map(nodes -> nodes.get(peer.name()));
        sentences.addAll(contents.map(known -> new NodeLoss(known, hasQuorum, usesEdgeFailover()).sentences())
                .orElse(List.of("Its pods and volumes were not listed.")));
        if (facts.peers().stream().filter(Peer::respondsToNothing).count() >= 3) {
            sentences.add("No pods are evicted while 55% of the nodes are not ready.");
        }
        sentences.add("If the host will not return, %s."
                .formatted(recovery(
                        peer,
                        hasQuorum,
                        contents.filter(known -> known.claims().isEmpty()).isEmpty())));
        // An agent that reaches no server knows it only by its address.
        boolean isNamed = !peer.name().equals(peer.address());
        return new Finding(
                Finding.Severity.ERROR,
                "%s does not respond to %s"
                        .formatted(NetworkChecks.describe(peer), facts.local().name()),
                String.join(" ", sentences),
                isNamed && facts.local().server() == null
                        ? "a server"
                        : facts.local().name(),
                isNamed
                        ? "kubectl get pods -A -o wide --field-selector "
                                + FixCommands.quote("spec.nodeName=" + peer.name())
                        : "ping -c 3 " + FixCommands.quote(peer.address()));
    }

    private static String recovery(Peer peer, boolean hasQuorum, boolean mayHaveData) {
        if (!hasQuorum) {
            return "see docs/operating/recovery.md#permanent-quorum-loss";
        }
        return mayHaveData
                ? "see " + StatusProblems.LOST_VOLUMES
                : "run `kubectl delete node %s`".formatted(FixCommands.quote(peer.name()));
    }

    private boolean usesEdgeFailover() {
        LocalNode.Server server = facts.local().server();
        return server != null
                && facts.peers().stream().anyMatch(Peer::isServer)
                && "true".equals(server.profile().flags().get(FlagDifference.ADVISORY + "edge-failover"));
    }
}
