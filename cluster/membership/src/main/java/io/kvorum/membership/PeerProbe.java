package io.kvorum.membership;

import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.pki.ServerToken;
import io.kvorum.supervisor.MemberList;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks whether the other servers can replace this server's member, which needs a majority of the voters. It asks each voter for its
 * member list, which every release serves once its datastore is open. Changes no file. Not thread-safe.
 */
public final class PeerProbe {
    /** The state of the other servers. */
    public sealed interface Result {}

    /** @param settings lead to a server of the majority */
    public record Healthy(JoinSettings settings) implements Result {}

    /** A server responded, but its cluster cannot replace a member now. */
    public record NotReady(String reason) implements Result {}

    public record Unreachable(String reason) implements Result {}

    /** All servers rejected the token, or belong to another cluster. */
    public record Rejected(String reason) implements Result {}

    private final JoinSettings settings;
    private final String nodeName;
    private final int apiPort;

    /** @param apiPort the port on which the servers listen */
    public PeerProbe(JoinSettings settings, String nodeName, int apiPort) {
        this.settings = settings;
        this.nodeName = nodeName;
        this.apiPort = apiPort;
    }

    public Result probe() {
        List<String> notReady = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        boolean isAnyDown = false;
        for (Map.Entry<URI, ServerToken> each : ServerJoin.tokens(settings).entrySet()) {
            try {
                Result result = probe(TrustedCluster.find(each.getKey(), each.getValue()));
                if (!(result instanceof NotReady(String reason))) {
                    return result;
                }
                notReady.add(reason);
            } catch (ServerRequestFailed e) {
                isAnyDown |= !e.isRejection();
                (e.isRejection() && !e.isPermanent() ? notReady : failures).add(e.getMessage());
            }
        }
        if (!notReady.isEmpty()) {
            return new NotReady(notReady.getFirst());
        }
        String reason = String.join("; ", failures);
        return isAnyDown ? new Unreachable(reason) : new Rejected(reason);
    }

    private Result probe(TrustedCluster cluster) throws ServerRequestFailed {
        MemberList info = cluster.client().get(MemberList.PATH, MemberList.class);
        // A member without a name is still joining, and has no vote yet.
        List<MemberList.Member> voters = info.members().stream()
                .filter(member -> !member.isLearner() && !member.name().isEmpty())
                .toList();
        long running = voters.size() <= 1
                ? 1
                : voters.stream()
                        .filter(voter -> isRunning(cluster, voter, info))
                        .count();
        if (running > voters.size() / 2) {
            return new Healthy(new JoinSettings(
                    settings.directory(),
                    cluster.server(),
                    cluster.token().secureForm(),
                    settings.agentToken(),
                    settings.critical()));
        }
        boolean isVoter = voters.stream()
                .anyMatch(voter -> EtcdMemberManager.nodeOf(voter.name()).equals(nodeName));
        String situation = isVoter && voters.size() == 2
                ? "a cluster of two servers has no quorum without both. To keep the data of the running one"
                : "only %d of %d servers are running, which is no quorum. Start the others; if their data is lost too"
                        .formatted(running, voters.size());
        return new NotReady(
                "%s, run `systemctl stop k3s && k3s server --cluster-reset && systemctl start k3s` on the server at %s; this server then rejoins"
                        .formatted(situation, cluster.server()));
    }

    private boolean isRunning(TrustedCluster cluster, MemberList.Member voter, MemberList expected) {
        String host = voter.peerUrl().getHost();
        try {
            return host != null
                    && cluster.client()
                            .at(URI.create("https://" + host + ":" + apiPort))
                            .get(MemberList.PATH, MemberList.class)
                            .clusterId()
                            .equals(expected.clusterId());
        } catch (ServerRequestFailed e) {
            return false;
        }
    }
}
