package io.kvorum.certificates.revocation;

import io.kvorum.membership.SupervisorClient;
import io.kvorum.membership.SupervisorRejected;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.ReloadableKeyManager;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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

    private final URI server;
    private final ReloadableKeyManager admin;
    private final ClusterCaTrustManager trust;

    /** @param serverDirectory {@code <data-dir>/server} of a local server */
    public RevocationClient(Path serverDirectory, URI server) {
        this.server = server;
        this.admin = new ReloadableKeyManager(Identity.localAdmin(serverDirectory.resolve("tls")));
        this.trust = new ClusterCaTrustManager(Pem.certificates(serverDirectory.resolve("tls/server-ca.crt")));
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
        JsonNode response;
        try {
            response = post(server, path, LIMIT);
        } catch (IOException | SupervisorRejected | JacksonException e) {
            boolean isFinal = e instanceof SupervisorRejected rejected && !rejected.isPassing();
            throw new OperatorError(e.getMessage() + (isFinal ? "" : "; run the command again to complete it"), e);
        }
        SortedMap<String, String> unboundAgents = strings(response.path(NodeRevocations.UNBOUND_AGENTS));
        SortedMap<String, String> unconfirmed = new TreeMap<>();
        for (JsonNode other : response.path(NodeRevocations.OTHER_SERVERS)) {
            try {
                JsonNode confirmation = post(URI.create(other.asString()), NodeRevocations.SYNC, SYNC_LIMIT);
                unboundAgents.putAll(strings(confirmation.path(NodeRevocations.UNBOUND_AGENTS)));
            } catch (IOException | SupervisorRejected | JacksonException e) {
                unconfirmed.put(other.asString(), String.valueOf(e.getMessage()));
            }
        }
        return new Result(
                strings(response.path(RevocationStore.SECRETS)),
                response.has(RevocationStore.HAS_MORE_SECRETS),
                response.path(RevocationStore.JOIN_TOKEN).asString(""),
                unboundAgents,
                unconfirmed);
    }

    private JsonNode post(URI target, String path, Duration limit) throws IOException {
        try (var client = new SupervisorClient(List.of(target), Map.of(), trust, admin)) {
            return JsonMapper.shared().readTree(client.post(path, Map.of(), new byte[0], limit));
        }
    }

    private static SortedMap<String, String> strings(JsonNode object) {
        SortedMap<String, String> strings = new TreeMap<>();
        object.forEachEntry((key, value) -> strings.put(key, value.asString("")));
        return strings;
    }
}
