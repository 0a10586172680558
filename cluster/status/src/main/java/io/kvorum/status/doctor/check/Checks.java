package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.facts.LocalNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs all checks, in the order of the report. Stateless. */
public final class Checks {
    private Checks() {}

    /** @param addresses further load balancer addresses that the certificates must have */
    public static List<CheckResult> judge(Facts facts, List<String> addresses) {
        LocalNode local = facts.local();
        var network = new NetworkChecks(local.name(), facts.peers(), missingPeers(facts));
        List<CheckResult> results = new ArrayList<>(List.of(
                ServiceCheck.judge(local.name(), local.service(), facts.localApi(), facts.status()),
                local.server() == null
                        ? TaskCheck.ofAgent(
                                local.name(),
                                facts.agentTasks(),
                                local.service().name())
                        : TaskCheck.ofServers(facts.status(), local.service().name()),
                HostChecks.fsync(facts.hosts()),
                HostChecks.disk(facts.hosts(), facts.nodes()),
                HostChecks.memory(facts.hosts(), facts.nodes()),
                network.clock(),
                network.ports(),
                network.mtu(facts.hosts())));
        LocalNode.Server server = local.server();
        if (server == null) {
            Stream.of("certificate", "flags", "members", "server-count", "snapshot", "webhooks", "placement")
                    .forEach(check -> results.add(CheckResult.notApplicable(check, "run k3s doctor on a server")));
            return results;
        }
        results.addAll(List.of(
                CertificateCheck.judge(facts.certificateNames(), facts.profiles(), facts.nodes(), addresses),
                FlagCheck.judge(facts.profiles()),
                MemberChecks.withoutNode(local.name(), facts.members(), facts.nodes(), facts.profiles(), facts.peers()),
                MemberChecks.count(
                        facts.members(),
                        "https://%s:%d"
                                .formatted(local.host().address(), server.url().getPort())),
                HostChecks.snapshots(facts.hosts()),
                WebhookCheck.judge(local.name(), facts.webhooks()),
                PlacementCheck.judge(local.name(), facts.placement(), facts.nodeList())));
        return results;
    }

    private static String missingPeers(Facts facts) {
        return facts.unprobedNodes() > 0
                ? "%d agents are beyond the limit of one run; run k3s doctor on them".formatted(facts.unprobedNodes())
                : facts.nodes().reason();
    }
}
