package io.kvorum.certificates.revocation;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.revocation.RevokedNodes;
import io.kvorum.store.Consistency;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import io.kvorum.supervisor.RequestRejected;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The revocations in the datastore, as one JSON document per node name. The keys are outside the Kubernetes API, so no role grants access
 * to them. Thread-safe.
 */
record RevocationStore(Store store) {
    static final String GENERATION = "generation";
    static final String POD_UIDS = "podUIDs";
    static final String SECRETS = "secrets";
    static final String HAS_MORE_SECRETS = "hasMoreSecrets";
    static final String JOIN_TOKEN = "joinToken";

    private static final String PREFIX = "/kvorum/revoked-nodes/";
    private static final KeyRange ALL = KeyRange.prefix(Key.of(PREFIX));

    /** Reads the local replica, which needs no quorum. */
    Map<String, RevokedNodes.Revocation> readAll(Revision at) {
        Map<String, RevokedNodes.Revocation> all = new TreeMap<>();
        for (KeyValue item : new KeyScan(store, ALL, at)) {
            ObjectNode document = parse(item);
            all.put(
                    item.key().bytes().utf8().substring(PREFIX.length()),
                    new RevokedNodes.Revocation(
                            document.path(GENERATION).asString(""),
                            document.path(POD_UIDS)
                                    .valueStream()
                                    .map(uid -> uid.asString(""))
                                    .collect(Collectors.toSet())));
        }
        return all;
    }

    WatchStream watchAfter(Revision revision) {
        return store.watch(new WatchRequest(ALL, revision.next(), false));
    }

    Optional<ObjectNode> find(String node) {
        return read(Key.of(PREFIX + node)).map(RevocationStore::parse);
    }

    /** Creates or changes the node's document, and returns the result. */
    ObjectNode update(String node, Consumer<ObjectNode> change) {
        Key key = Key.of(PREFIX + node);
        Optional<KeyValue> stored = read(key);
        ObjectNode document = stored.map(RevocationStore::parse).orElseGet(JsonMapper.shared()::createObjectNode);
        change.accept(document);
        var write = new Operation.Txn(
                List.of(Compare.isModifiedAt(key, stored.map(KeyValue::modified).orElse(Revision.ZERO))),
                List.of(new Operation.Put(key, Bytes.utf8(document.toString()))),
                List.of());
        if (!store.txn(write).answer().succeeded()) {
            throw new RequestRejected(409, "the revocation of %s was modified concurrently; try again".formatted(node));
        }
        return document;
    }

    private Optional<KeyValue> read(Key key) {
        return store
                .range(new Operation.Range(KeyRange.single(key)), Consistency.LINEARIZABLE)
                .answer()
                .items()
                .stream()
                .findFirst();
    }

    /** A malformed document counts as an empty one, which blocks its node. */
    private static ObjectNode parse(KeyValue item) {
        ObjectNode empty = JsonMapper.shared().createObjectNode();
        try {
            return JsonMapper.shared().readTree(item.value().utf8()) instanceof ObjectNode document ? document : empty;
        } catch (JacksonException e) {
            return empty;
        }
    }
}
