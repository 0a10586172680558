package io.kvorum.certificates.revocation;

import io.kvorum.membership.ClusterMembership;
import io.kvorum.pki.ServerToken;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.NodeCopies;
import io.kvorum.supervisor.NodePasswords;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Revokes an agent, and releases its name for a replacement host. Each step can be repeated, and what the report needs is stored before its
 * source is deleted. Thread-safe.
 */
final class NodeRevoker {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRevoker.class);
    private static final String NODES = "/api/v1/nodes/";
    /** Keeps a revocation below the datastore's size limit. */
    private static final int MAX_SECRETS = 2000;

    private final RevocationStore records;
    private final ClusterApi cluster;
    private final NodePasswords passwords;
    private final ClusterMembership membership;
    private final Function<String, SortedMap<String, String>> readableSecrets;
    private final Runnable enforce;
    private final NodeCopies copies;

    /** @param enforce returns when this server enforces the stored revocations */
    NodeRevoker(
            RevocationStore records,
            ClusterApi cluster,
            ClusterMembership membership,
            Function<String, SortedMap<String, String>> readableSecrets,
            NodeCopies copies,
            Runnable enforce) {
        this.copies = copies;
        this.records = records;
        this.cluster = cluster;
        this.passwords = new NodePasswords(cluster);
        this.membership = membership;
        this.readableSecrets = readableSecrets;
        this.enforce = enforce;
    }

    /** Returns the stored revocation. */
    ObjectNode revoke(String node, boolean isForced) throws IOException {
        if (isServer(node)) {
            throw new RequestRejected(
                    409,
                    node + " is a server. It has the CA keys, so revoking its certificates does not lock it out; "
                            + "follow the procedure for a server in docs/operating/stolen-host.md");
        }
        if (!isForced && !isKnown(node)) {
            throw new RequestRejected(
                    404, "node %s not found; check the name, or add --force if its Node was deleted".formatted(node));
        }
        records.update(node, document -> document.remove(RevocationStore.GENERATION));
        enforce.run();
        LOG.atWarn().addKeyValue("node", node).log("revoked a node");
        return removeHost(node);
    }

    /** Lets a new host join with the name, after it has completed an interrupted revocation. */
    ObjectNode allow(String node) throws IOException {
        ObjectNode stored = records.find(node)
                .orElseThrow(() -> new RequestRejected(404, "node %s is not revoked".formatted(node)));
        if (!stored.path(RevocationStore.GENERATION).asString("").isEmpty()) {
            return stored;
        }
        if (!isServer(node)) {
            removeHost(node);
        }
        return startGeneration(node);
    }

    /**
     * Ends the access of the host that has had the name, and deletes its Node, password and pods. It loses its copies of replicated volumes.
     *
     * @param enforceEverywhere returns when all reachable servers enforce the stored revocations
     */
    void replaceHost(String node, Runnable enforceEverywhere) throws IOException {
        startGeneration(node);
        enforceEverywhere.run();
        List<JsonNode> pods = pods(node);
        if (!pods.isEmpty()) {
            records.update(node, document -> addPods(document, pods));
            enforceEverywhere.run();
        }
        deleteObjects(node, pods);
    }

    /** Deletes what a restore has brought back of a revoked host, including the bootstrap token with which it had joined. */
    void removeRestoredHost(String node) throws IOException {
        List<JsonNode> pods = pods(node);
        ObjectNode stored = records.amend(node, document -> {
            ArrayNode uids = document.withArrayProperty(RevocationStore.POD_UIDS);
            List<JsonNode> known = uids.valueStream().toList();
            pods.stream()
                    .map(pod -> pod.path("uid"))
                    .filter(uid -> !known.contains(uid))
                    .forEach(uids::add);
        });
        enforce.run();
        String token = stored.path(RevocationStore.JOIN_TOKEN).asString("");
        if (token.matches("bootstrap:[a-z0-9]{6}")) {
            cluster.delete("/api/v1/namespaces/kube-system/secrets/" + token.replace(":", "-token-"));
        }
        deleteObjects(node, pods);
    }

    ObjectNode startGeneration(String node) {
        String generation = ServerToken.newPassword();
        ObjectNode stored = records.update(
                node,
                document -> document.retain(RevocationStore.POD_UIDS).put(RevocationStore.GENERATION, generation));
        LOG.atInfo()
                .addKeyValue("node", node)
                .log("a new host may use a node name; its earlier certificates are revoked");
        return stored;
    }

    boolean isServer(String node) throws IOException {
        return membership.hasServer(node) || passwords.isServer(node);
    }

    boolean hasVolumes(String node) throws IOException {
        return copies.hasCopiesOn(node)
                || metadata("/api/v1/persistentvolumes").stream()
                        .map(volume -> volume.path("annotations").path("local.path.provisioner/selected-node"))
                        .anyMatch(selected -> selected.asString("").equals(node));
    }

    private boolean isKnown(String node) throws IOException {
        return cluster.find(NODES + node).isPresent()
                || records.find(node).isPresent()
                || passwords.joinToken(node).isPresent()
                || !pods(node).isEmpty()
                || !metadata(
                                "/api/v1/namespaces/default/events?fieldSelector=involvedObject.kind%3DNode,involvedObject.name%3D"
                                        + node)
                        .isEmpty();
    }

    private ObjectNode removeHost(String node) throws IOException {
        List<JsonNode> pods = pods(node);
        String joinToken = passwords.joinToken(node).orElse("");
        SortedMap<String, String> secrets = readableSecrets.apply(node);
        ObjectNode stored = records.update(node, document -> {
            addPods(document, pods);
            if (!joinToken.isEmpty()) {
                document.put(RevocationStore.JOIN_TOKEN, joinToken);
            }
            addSecrets(document, secrets);
        });
        deleteObjects(node, pods);
        return stored;
    }

    private static void addPods(ObjectNode document, List<JsonNode> pods) {
        ArrayNode uids = document.putArray(RevocationStore.POD_UIDS);
        pods.forEach(pod -> uids.add(pod.path("uid").asString("")));
    }

    private void deleteObjects(String node, List<JsonNode> pods) throws IOException {
        ObjectNode withoutFinalizers = JsonMapper.shared().createObjectNode();
        withoutFinalizers.putObject("metadata").putNull("finalizers");
        cluster.delete(NODES + node);
        cluster.patch(NODES + node, withoutFinalizers);
        passwords.delete(node);
        copies.revokeCopiesOn(node);
        for (JsonNode pod : pods) {
            cluster.delete("/api/v1/namespaces/%s/pods/%s?gracePeriodSeconds=0"
                    .formatted(
                            pod.path("namespace").asString(""), pod.path("name").asString("")));
        }
    }

    private static void addSecrets(ObjectNode document, SortedMap<String, String> secrets) {
        ObjectNode listed = document.withObjectProperty(RevocationStore.SECRETS);
        secrets.forEach((secret, user) -> {
            if (listed.size() < MAX_SECRETS || listed.has(secret)) {
                listed.put(secret, user);
            } else {
                document.put(RevocationStore.HAS_MORE_SECRETS, true);
            }
        });
    }

    private List<JsonNode> pods(String node) throws IOException {
        return metadata("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node);
    }

    private List<JsonNode> metadata(String collection) throws IOException {
        return cluster.find(collection).stream()
                .flatMap(list -> list.path("items").valueStream())
                .map(item -> item.path("metadata"))
                .toList();
    }
}
