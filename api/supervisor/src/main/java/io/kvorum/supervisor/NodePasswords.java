package io.kvorum.supervisor;

import io.kvorum.pki.NodePasswordHash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Binds a node name to the first node that registered it, by storing its password hash as a Secret in kube-system, as K3s does.
 * Thread-safe.
 */
public final class NodePasswords {
    private static final String SECRETS = "/api/v1/namespaces/kube-system/secrets";

    private static final String JOIN_TOKEN = "join-token";

    private final ClusterApi cluster;

    public NodePasswords(ClusterApi cluster) {
        this.cluster = cluster;
    }

    /**
     * Verifies a node's password, or records it if the name has none and is not a server's. As in K3s, an administrator can delete
     * an agent's password to let a reinstalled host join.
     *
     * @param joinToken the name of the caller's token
     * @throws IOException if the API is unavailable
     */
    boolean admits(String nodeName, String password, String joinToken, NameHolders holders) throws IOException {
        Optional<ObjectNode> known = find(nodeName);
        if (known.isPresent()) {
            return fits(known.get(), password);
        }
        if (isServer(nodeName)) {
            return false;
        }
        String hash = NodePasswordHash.of(password);
        return (holders.grant(nodeName, password, hash) && create(nodeName, hash, joinToken))
                || isStored(nodeName, password);
    }

    /** Returns true if the name has this password. Records none. */
    boolean isStored(String nodeName, String password) throws IOException {
        return find(nodeName).filter(secret -> fits(secret, password)).isPresent();
    }

    /**
     * Returns the token with which an agent got this name: {@code server}, {@code agent}, {@code bootstrap:ID}, or the empty string if it
     * was not recorded. The result is empty if the name has no password.
     */
    public Optional<String> joinToken(String nodeName) throws IOException {
        return find(nodeName).map(secret -> value(secret, JOIN_TOKEN));
    }

    /** Returns true if the Node has a server's role label, which only servers and administrators can set. */
    public boolean isServer(String nodeName) throws IOException {
        return cluster.find("/api/v1/nodes/" + nodeName)
                .map(node -> node.at("/metadata/labels"))
                .filter(labels -> labels.has("node-role.kubernetes.io/control-plane")
                        || labels.has("node-role.kubernetes.io/etcd"))
                .isPresent();
    }

    /** Returns the hash of the name's password. */
    public Optional<String> hash(String nodeName) throws IOException {
        return find(nodeName).map(secret -> value(secret, "hash"));
    }

    /**
     * Returns false if the name already has a password.
     *
     * @param joinToken empty if it is unknown
     */
    public boolean create(String nodeName, String hash, String joinToken) throws IOException {
        return cluster.create(SECRETS, secret(nodeName, hash, joinToken));
    }

    public void delete(String nodeName) throws IOException {
        cluster.delete(SECRETS + "/" + secretName(nodeName));
    }

    private Optional<ObjectNode> find(String nodeName) throws IOException {
        return cluster.find(SECRETS + "/" + secretName(nodeName));
    }

    private static String secretName(String nodeName) {
        return nodeName.toLowerCase(Locale.ROOT) + ".node-password.k3s";
    }

    private static boolean fits(ObjectNode secret, String password) {
        return NodePasswordHash.fits(value(secret, "hash"), password);
    }

    private static String value(ObjectNode secret, String key) {
        return new String(
                Base64.getDecoder().decode(secret.path("data").path(key).asString("")), StandardCharsets.UTF_8);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static ObjectNode secret(String nodeName, String hash, String joinToken) {
        ObjectNode secret = JsonMapper.shared().createObjectNode();
        secret.put("apiVersion", "v1")
                .put("kind", "Secret")
                .put("immutable", true)
                .put("type", "Opaque");
        secret.putObject("metadata").put("name", secretName(nodeName)).put("namespace", "kube-system");
        ObjectNode data = secret.putObject("data").put("hash", base64(hash));
        if (!joinToken.isEmpty()) {
            data.put(JOIN_TOKEN, base64(joinToken));
        }
        return secret;
    }
}
