package io.kvorum.membership;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.http.client.ServerResponse;
import io.kvorum.model.release.ReleaseWindow;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The places where a joining node can read the version of the server that it joins. */
public enum ClusterRelease {
    /** The server token gives no access to the API. */
    FOR_SERVER("/v1-k3s/status-report", "version"),
    FOR_AGENT("/version", "gitVersion");

    private final String path;
    private final String field;

    ClusterRelease(String path, String field) {
        this.path = path;
        this.field = field;
    }

    /** @throws ServerRequestFailed permanently if the server's release is outside the {@link ReleaseWindow} */
    public void requireSupported(ServerClient server) throws ServerRequestFailed {
        ServerResponse response = server.exchange(ServerRequest.get(path));
        // The join's own requests explain a rejection better.
        if (response.status() == 200) {
            Optional<String> refusal = ReleaseWindow.refusal(
                    "the server", response.read(JsonNode.class).path(field).asString(""));
            if (refusal.isPresent()) {
                throw new ServerRequestFailed(409, "", refusal.get());
            }
        }
    }
}
