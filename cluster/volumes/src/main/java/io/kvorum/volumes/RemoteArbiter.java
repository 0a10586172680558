package io.kvorum.volumes;

import io.kvorum.membership.SupervisorClient;
import io.kvorum.membership.SupervisorRejected;
import io.kvorum.replication.Arbiter;
import io.kvorum.replication.ReplicationJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/** An agent's access to the arbiter. It creates its HTTP client at the first call. Thread-safe. */
public final class RemoteArbiter implements Arbiter, AutoCloseable {
    /** Short, because the server may be the host that has just failed. */
    private static final Duration DEADLINE = Duration.ofSeconds(4);

    private final Supplier<SupervisorClient> factory;
    private @Nullable SupervisorClient client;

    /** @param factory returns a client with the node's certificate */
    public RemoteArbiter(Supplier<SupervisorClient> factory) {
        this.factory = factory;
    }

    @Override
    public Listing list() throws IOException {
        return call(null, Listing.class);
    }

    @Override
    public Response send(Request request) throws IOException {
        return call(request, Response.class);
    }

    private <T> T call(@Nullable Request request, Class<T> type) throws IOException {
        try {
            byte[] body = request == null
                    ? client().get(PATH, Map.of())
                    : client().post(
                                    PATH,
                                    Map.of(),
                                    ReplicationJson.write(request).getBytes(StandardCharsets.UTF_8),
                                    DEADLINE);
            return ReplicationJson.read(new String(body, StandardCharsets.UTF_8), type)
                    .orElseThrow(() -> new IOException("the server's response is invalid"));
        } catch (SupervisorRejected e) {

            throw new IOException(e.getMessage(), e);
        }
    }

    private synchronized SupervisorClient client() {
        if (client == null) {
            client = factory.get();
        }
        return client;
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
    }
}
