package io.kvorum.membership.node;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.model.FinalStop;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.supervisor.NodeIdentities;
import java.time.Duration;
import java.util.function.Consumer;

/** Lets an agent learn that its credentials are revoked. That is stored, so that it also starts no pods while it reaches no server. Stateless. */
public record RevocationWatch(JoiningNode node, ServerClient servers) {
    private static final int REVOKED = 410;
    private static final int VALID = 200;

    /** @param restart makes the node start again for the given reason, and thereby reach {@link #rejectRevoked} */
    public void check(Consumer<String> restart) {
        if (status() == REVOKED) {
            node.record(NodeFile.IS_REVOKED).update("revoked\n");
            restart.accept("its certificate has been revoked");
        }
    }

    /** A server that accepts the certificate ends the refusal, because the one that rejected it may have had outdated data. */
    public void rejectRevoked() {
        NodeRecord marker = node.record(NodeFile.IS_REVOKED);
        int status = status();
        if (status == VALID && marker.exists()) {
            marker.delete();
        } else if (status == REVOKED || marker.exists()) {
            marker.update("revoked\n");
            throw FinalStop.because(
                    FinalStop.Reason.REVOKED,
                    "this node's credentials have been revoked. To use the host again, run k3s-agent-uninstall.sh, which sets its volumes aside, and install it as a new node");
        }
    }

    /** Returns 0 if no server responds. */
    private int status() {
        try {
            var _ = servers.send(ServerRequest.get(NodeIdentities.VALIDITY_PATH)
                    .connectingWithin(Duration.ofSeconds(1), Duration.ofSeconds(3))
                    .within(Duration.ofSeconds(3)));
            return VALID;
        } catch (ServerRequestFailed e) {
            return e.status();
        }
    }
}
