package io.kvorum.certificates.revocation;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Trust;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Revokes or allows a node as the local server's administrator, and has the other servers confirm it. Thread-safe. */
public final class RevocationClient {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration SYNC_LIMIT = Duration.ofSeconds(15);

    /**
     * Result of a command.
     *
     * @param secrets maps {@code namespace/name} to a user of the node that could read the Secret
     * @param joinToken {@code server}, {@code agent} or {@code bootstrap:ID}; empty if it was not recorded
     * @param unboundAgents maps the addresses from which unbound shared certificates are still accepted to an agent there
     * @param unconfirmed maps the servers that did not confirm the change to the reason
     */
    public record Result(
            SortedMap<String, String> secrets,
            boolean hasMoreSecrets,
            String joinToken,
            SortedMap<String, String> unboundAgents,
            SortedMap<String, String> unconfirmed) {}

    /** A server's response: the stored revocation, and what this server knows. */
    record Response(
            SortedMap<String, String> secrets,
            boolean hasMoreSecrets,
            String joinToken,
            List<String> otherServers,
            SortedMap<String, String> unboundAgents) {}

    private final ServerClient client;

    /** @param serverDirectory {@code <data-dir>/server} of a local server */
    public RevocationClient(Path serverDirectory, URI server) {
        this.client = new ServerClient(server, Trust.forLocalAdmin(NodeFile.TLS.inServer(serverDirectory)));
    }

    /** @param isForced true to revoke a name that the cluster does not know */
    public Result revoke(String node, boolean isForced) {
        return run(NodeRevocations.REVOKE + "?name=" + URLEncoder.encode(node, StandardCharsets.UTF_8)
                + (isForced ? "&force=true" : ""));
    }

    public Result allow(String node) {
        return run(NodeRevocations.ALLOW + "?name=" + URLEncoder.encode(node, StandardCharsets.UTF_8));
    }

    private Result run(String path) {
        Response response;
        try {
            response = client.send(ServerRequest.post(path).within(LIMIT)).read(Response.class);
        } catch (ServerRequestFailed e) {
            throw new OperatorError(
                    e.getMessage() + (e.isPermanent() ? "" : "; run the command again to complete it"), e);
        }
        SortedMap<String, String> unboundAgents = new TreeMap<>(response.unboundAgents());
        SortedMap<String, String> unconfirmed = new TreeMap<>();
        ServerRequest sync = ServerRequest.post(NodeRevocations.SYNC).within(SYNC_LIMIT);
        for (String other : response.otherServers()) {
            try {
                unboundAgents.putAll(client.at(URI.create(other))
                        .send(sync)
                        .read(Response.class)
                        .unboundAgents());
            } catch (ServerRequestFailed e) {
                unconfirmed.put(other, String.valueOf(e.getMessage()));
            }
        }
        return new Result(
                response.secrets(), response.hasMoreSecrets(), response.joinToken(), unboundAgents, unconfirmed);
    }
}
