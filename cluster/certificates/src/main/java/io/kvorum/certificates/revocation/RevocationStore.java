package io.kvorum.certificates.revocation;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.store.Store;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The revocations in the datastore. A malformed one blocks its node. Thread-safe. */
record RevocationStore(Store store, RevocationRecord record) {
    static final String GENERATION = "generation";
    static final String POD_UIDS = "podUIDs";
    static final String SECRETS = "secrets";
    static final String HAS_MORE_SECRETS = "hasMoreSecrets";
    static final String JOIN_TOKEN = "joinToken";

    /** Set while the datastore may have restored objects of the revoked host. */
    static final String IS_PENDING = "isPending";

    static final String PREFIX = "/kvorum/revoked-nodes/";
    static final KeyRange ALL = KeyRange.prefix(Key.of(PREFIX));

    /** Orders the versions of a document across restores. Without the field, the revision of its key does. */
    private static final String SEQUENCE = "sequence";

    static ObjectNode parse(KeyValue item) {
        ObjectNode document = NodeDocuments.parse(item);
        return document.put(
                SEQUENCE, document.path(SEQUENCE).asLong(item.modified().value()));
    }

    static long sequence(JsonNode document) {
        return document.path(SEQUENCE).asLong(0);
    }

    /** Of two versions with the same number, the one that blocks the name counts as later. */
    static boolean isLater(ObjectNode one, ObjectNode other) {
        return sequence(one) > sequence(other)
                || (sequence(one) == sequence(other)
                        && generation(one).isEmpty()
                        && !generation(other).isEmpty());
    }

    private static String generation(ObjectNode document) {
        return document.path(GENERATION).asString("");
    }

    static Map<String, RevokedNodes.Revocation> revocations(Map<String, ObjectNode> documents) {
        Map<String, RevokedNodes.Revocation> all = new TreeMap<>();
        documents.forEach((node, document) -> all.put(
                node,
                new RevokedNodes.Revocation(
                        generation(document),
                        document.path(POD_UIDS)
                                .valueStream()
                                .map(uid -> uid.asString(""))
                                .collect(Collectors.toSet()))));
        return all;
    }

    WatchStream watchAfter(Revision revision) {
        return store.watch(new WatchRequest(ALL, revision.next(), false));
    }

    Optional<ObjectNode> find(String node) {
        return documents().find(node);
    }

    boolean isPending(String node) {
        return find(node).filter(document -> document.has(IS_PENDING)).isPresent();
    }

    /** Stores a new version of the node's document, and returns it. */
    ObjectNode update(String node, Consumer<ObjectNode> change) {
        long known = Math.max(store.readBarrier().value(), record.sequence(node));
        return amend(node, document -> {
            long next = Math.max(known, sequence(document)) + 1;
            change.accept(document);
            document.put(SEQUENCE, next);
        });
    }

    /** Changes the document without making it a later version, so that another server's record can still replace it. */
    ObjectNode amend(String node, Consumer<ObjectNode> change) {
        return documents().update(node, change);
    }

    /** Stores a recorded version, and returns true, if the datastore has an earlier one or none. */
    boolean reinstate(String node, ObjectNode recorded) {
        if (find(node).filter(stored -> !isLater(recorded, stored)).isPresent()) {
            return false;
        }
        amend(node, stored -> {
            if (stored.isEmpty() || isLater(recorded, stored)) {
                boolean hasOldHost = stored.has(IS_PENDING)
                        || generation(recorded).isEmpty()
                        || !generation(recorded).equals(generation(stored));
                stored.removeAll().setAll(recorded.deepCopy()).remove(IS_PENDING);
                if (hasOldHost) {
                    stored.put(IS_PENDING, true);
                }
            }
        });
        return true;
    }

    private NodeDocuments documents() {
        return new NodeDocuments(store, PREFIX, RevocationStore::parse);
    }
}
