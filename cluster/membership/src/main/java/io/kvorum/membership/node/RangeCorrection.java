package io.kvorum.membership.node;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Restarts an agent whose address ranges are in conflict, once the servers have other ones. An agent that works keeps its ranges, so that a
 * wrong flag on the servers does not spread. Thread-safe.
 */
public record RangeCorrection(ClusterSettings inUse, Source servers, Consumer<String> restart) {
    /** Supplies the servers' document of cluster settings. */
    interface Source {
        String read() throws IOException;
    }

    public static RangeCorrection of(ClusterSettings inUse, ServerClient servers, Consumer<String> restart) {
        return new RangeCorrection(
                inUse, () -> servers.send(ServerRequest.get("/v1-k3s/config")).text(), restart);
    }

    /** @param problems those of this node */
    public void check(List<NodeProblem> problems) throws IOException {
        if (problems.stream().anyMatch(problem -> problem.kind() == ProblemKind.NETWORK_RANGE_CONFLICT)) {
            ClusterSettings current = ClusterSettings.parse(servers.read());
            if (!current.clusterCidrs().equals(inUse.clusterCidrs())
                    || !current.serviceCidrs().equals(inUse.serviceCidrs())) {
                restart.accept("this node's address ranges are in conflict, and the servers have other ones");
            }
        }
    }
}
