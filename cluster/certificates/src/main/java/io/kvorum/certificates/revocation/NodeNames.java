package io.kvorum.certificates.revocation;

import io.kvorum.pki.NodePasswordHash;
import io.kvorum.pki.revocation.NodeBinding;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.NameHolders;
import io.kvorum.supervisor.NodePasswords;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives each node name one holder at a time. A host proves with its node password that it is the holder. The record of the holder outlasts
 * its Node, so that a later holder inherits no certificate, Node, pod or backup. Each step can be repeated. Thread-safe.
 */
public final class NodeNames implements NameHolders {
    private static final String PREFIX = "/kvorum/node-holders/";
    private static final String HASH = "passwordHash";
    private static final String IS_SERVER = "isServer";
    /** Set until the previous holder has lost the name. */
    private static final String IS_PENDING = "isPending";

    private final NodeDocuments holders;
    private final ClusterApi cluster;
    private final NodePasswords passwords;
    private final NodeRevoker revoker;
    private final RevokedNodes revoked;
    private final Runnable enforceEverywhere;

    /** @param enforceEverywhere returns when all reachable servers enforce the stored revocations */
    NodeNames(Store store, ClusterApi cluster, NodeRevoker revoker, RevokedNodes revoked, Runnable enforceEverywhere) {
        this.holders = new NodeDocuments(store, PREFIX, NodeDocuments::parse);
        this.cluster = cluster;
        this.passwords = new NodePasswords(cluster);
        this.revoker = revoker;
        this.revoked = revoked;
        this.enforceEverywhere = enforceEverywhere;
    }

    @Override
    public boolean grant(String node, String password, String hash) throws IOException {
        Optional<ObjectNode> previous = holders.find(node);
        // After that read, this server knows each member that has claimed the name.
        if (revoker.isServer(node)) {
            return false;
        }
        boolean isNewHolder = previous.isPresent() ? !isOf(previous.get(), password) : wasUsed(node);
        take(node, previous, holder(hash, false), isNewHolder);
        return true;
    }

    /** Stores the password of an agent that has a valid certificate, if its Node was deleted or its name has no holder record. */
    void keep(String node, String password) throws IOException {
        Optional<ObjectNode> previous = holders.find(node);
        Optional<String> stored = passwords.hash(node);
        if ((previous.isPresent() && (stored.isPresent() || isPending(previous.get()))) || revoker.isServer(node)) {
            return;
        }
        String hash = stored.orElseGet(() -> NodePasswordHash.of(password));
        replace(node, previous, holder(hash, false));
        if (stored.isEmpty()) {
            passwords.create(node, hash, "");
        }
    }

    /** Returns true if no agent can hold the name of this server, which has run before. Needs no quorum. */
    public boolean isOfServer(String node) throws IOException {
        return holders.peek(node).filter(NodeNames::isServer).isPresent() || passwords.isServer(node);
    }

    /**
     * Takes the name for this server, before its kubelet starts. It continues the Node of another server, which had all keys anyway. Hashes
     * no password for an unused name, because that takes half a second on a slow CPU.
     */
    public void claim(String node, Supplier<String> password) throws IOException {
        Optional<ObjectNode> previous = holders.find(node);
        boolean endsAccess =
                isBlocked(node) || (!passwords.isServer(node) && isOfAnotherAgent(node, previous, password));
        take(node, previous, holder("", true), endsAccess);
    }

    private boolean isOfAnotherAgent(String node, Optional<ObjectNode> previous, Supplier<String> password)
            throws IOException {
        if (previous.filter(holder -> !isServer(holder)).isPresent()) {
            return !isOf(previous.get(), password.get());
        }
        Optional<String> stored = passwords.hash(node);
        if (previous.isPresent() && passwords.joinToken(node).orElse("").isEmpty()) {
            return false;
        }
        // No record names the holder, if there is one.
        return stored.isPresent() ? !NodePasswordHash.fits(stored.get(), password.get()) : wasUsed(node);
    }

    /** Stores the password of this server, which holds the name. */
    public void register(String node, String password) throws IOException {
        Optional<String> stored = passwords.hash(node);
        Optional<String> own = stored.filter(hash -> NodePasswordHash.fits(hash, password));
        // A Node with a server's labels may still have an agent's password.
        if (isBlocked(node)
                || (own.isEmpty() && !passwords.joinToken(node).orElse("").isEmpty())) {
            revoker.startGeneration(node);
            enforceEverywhere.run();
        }
        String hash = own.orElseGet(() -> NodePasswordHash.of(password));
        replace(node, holders.find(node), holder(hash, true));
        if (own.isEmpty()) {
            passwords.delete(node);
            if (!passwords.create(node, hash, "")) {
                throw new IOException("another host has registered a password for node " + node);
            }
        }
    }

    /** Keeps the password of a restored holder from passing for that of the current one. */
    void forgetHolder(String node) {
        Optional<ObjectNode> restored = holders.find(node);
        if (restored.isPresent()) {
            replace(node, restored, holder("", false));
        }
    }

    /** Returns the binding for the certificates of this server's kubelet. */
    public NodeBinding binding(String node) {
        return revoked.currentBinding(node).orElseGet(() -> new NodeBinding(node, ""));
    }

    private boolean isBlocked(String node) {
        return revoked.currentBinding(node).isEmpty();
    }

    private void take(String node, Optional<ObjectNode> previous, ObjectNode holder, boolean endsAccess)
            throws IOException {
        if (!endsAccess) {
            replace(node, previous, holder);
            return;
        }
        ObjectNode pending = holder.deepCopy().put(IS_PENDING, true);
        replace(node, previous, pending);
        revoker.replaceHost(node, enforceEverywhere);
        replace(node, Optional.of(pending), holder);
    }

    private void replace(String node, Optional<ObjectNode> expected, ObjectNode holder) {
        if (expected.equals(Optional.of(holder))) {
            return;
        }
        holders.update(node, stored -> {
            if (!stored.equals(expected.orElseGet(stored::objectNode))) {
                throw NodeDocuments.conflict(node);
            }
            stored.removeAll().setAll(holder);
        });
    }

    /** Finds a holder without a record by its Node or its volumes. An administrator may create a Node before its host joins. */
    private boolean wasUsed(String node) throws IOException {
        return cluster.find("/api/v1/nodes/" + node)
                        .filter(found -> !found.at("/status/nodeInfo/kubeletVersion")
                                .asString("")
                                .isEmpty())
                        .isPresent()
                || revoker.hasVolumes(node);
    }

    private static ObjectNode holder(String hash, boolean isServer) {
        return JsonMapper.shared().createObjectNode().put(HASH, hash).put(IS_SERVER, isServer);
    }

    private static boolean isOf(ObjectNode holder, String password) {
        return !isPending(holder) && NodePasswordHash.fits(holder.path(HASH).asString(""), password);
    }

    private static boolean isServer(ObjectNode holder) {
        return !isPending(holder) && holder.path(IS_SERVER).asBoolean(false);
    }

    private static boolean isPending(ObjectNode holder) {
        return holder.has(IS_PENDING);
    }
}
