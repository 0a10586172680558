package io.kvorum.volumes;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.model.Bytes;
import io.kvorum.replication.Arbiter;
import io.kvorum.replication.ReplicationJson;
import java.io.IOException;
import java.time.Duration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/**
 * An agent's access to the arbiter. Thread-safe.
 *
 * @param client has the node's certificate
 */
public record RemoteArbiter(ServerClient client) implements Arbiter {
    /** Short, because the server may be the host that has just failed. */
    private static final Duration DEADLINE = Duration.ofSeconds(4);

    @Override
    public Listing list() throws IOException {
        return call(ServerRequest.get(PATH), Listing.class);
    }

    @Override
    public Response send(Request request) throws IOException {
        Bytes body = Bytes.utf8(ReplicationJson.write(request));
        return call(ServerRequest.post(PATH, ServerJson.TYPE, body).within(DEADLINE), Response.class);
    }

    private <T> T call(ServerRequest request, Class<T> type) throws IOException {
        return ReplicationJson.read(client.send(request).text(), type)
                .orElseThrow(() -> new IOException("the server's response is invalid"));
    }
}
