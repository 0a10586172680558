package io.kvorum.membership;

import io.kvorum.pki.ServerToken;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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
            } catch (IOException e) {
                isAnyDown = true;
                failures.add(e.getMessage());
            } catch (SupervisorRejected e) {
                (e.isPassing() ? notReady : failures).add(e.getMessage());
            }
        }
        if (!notReady.isEmpty()) {
            return new NotReady(notReady.getFirst());
        }
        String reason = String.join("; ", failures);
        return isAnyDown ? new Unreachable(reason) : new Rejected(reason);
    }

    private Result probe(TrustedCluster cluster) throws IOException {
        JsonNode info = info(cluster);
        // A member without a name is still joining, and has no vote yet.
        List<JsonNode> voters = info.path("members")
                .valueStream()
                .filter(member -> !member.path("isLearner").asBoolean(false))
                .filter(member -> !member.path("name").asString("").isEmpty())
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
                .anyMatch(voter -> EtcdMemberManager.nodeOf(voter.path("name").asString(""))
                        .equals(nodeName));
        String situation = isVoter && voters.size() == 2
                ? "a cluster of two servers has no quorum without both. To keep the data of the running one"
                : "only %d of %d servers are running, which is no quorum. Start the others; if their data is lost too"
                        .formatted(running, voters.size());
        return new NotReady(
                "%s, run `systemctl stop k3s && k3s server --cluster-reset && systemctl start k3s` on the server at %s; this server then rejoins"
                        .formatted(situation, cluster.server()));
    }

    private boolean isRunning(TrustedCluster cluster, JsonNode voter, JsonNode expected) {
        String host = URI.create(voter.path("peerURLs").path(0).asString("")).getHost();
        try {
            return host != null
                    && info(cluster.at(URI.create("https://" + host + ":" + apiPort)))
                            .path("clusterID")
                            .equals(expected.path("clusterID"));
        } catch (IOException | SupervisorRejected e) {
            return false;
        }
    }

    private static JsonNode info(TrustedCluster cluster) throws IOException {
        try (SupervisorClient client = cluster.client()) {
            return JsonMapper.shared().readTree(client.get("/db/info", Map.of()));
        }
    }
}
