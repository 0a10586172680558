package io.kvorum.certificates.revocation;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.supervisor.RequestRejected;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** One JSON document per node name in the datastore. The keys are outside the Kubernetes API, so no role grants access to them. Thread-safe. */
record NodeDocuments(Store store, String prefix, Function<KeyValue, ObjectNode> parser) {
    Optional<ObjectNode> find(String node) {
        return read(Key.of(prefix + node), Consistency.LINEARIZABLE).map(parser);
    }

    /** Reads the local replica, which needs no quorum. */
    Optional<ObjectNode> peek(String node) {
        return read(Key.of(prefix + node), Consistency.SERIALIZABLE).map(parser);
    }

    /** Creates or changes the node's document, and returns the result. */
    ObjectNode update(String node, Consumer<ObjectNode> change) {
        Key key = Key.of(prefix + node);
        Optional<KeyValue> stored = read(key, Consistency.LINEARIZABLE);
        ObjectNode document = stored.map(parser).orElseGet(JsonMapper.shared()::createObjectNode);
        change.accept(document);
        var write = new Operation.Txn(
                List.of(Compare.isModifiedAt(key, stored.map(KeyValue::modified).orElse(Revision.ZERO))),
                List.of(new Operation.Put(key, Bytes.utf8(document.toString()))),
                List.of());
        if (!store.txn(write).answer().succeeded()) {
            throw conflict(node);
        }
        return document;
    }

    /** Has a status with which agents retry. */
    static RequestRejected conflict(String node) {
        return new RequestRejected(503, "the record of node %s was modified concurrently; try again".formatted(node));
    }

    private Optional<KeyValue> read(Key key, Consistency consistency) {
        return store.range(new Operation.Range(KeyRange.single(key)), consistency).answer().items().stream()
                .findFirst();
    }

    /** A malformed document counts as an empty one. */
    static ObjectNode parse(KeyValue item) {
        ObjectNode empty = JsonMapper.shared().createObjectNode();
        try {
            return JsonMapper.shared().readTree(item.value().utf8()) instanceof ObjectNode document ? document : empty;
        } catch (JacksonException e) {
            return empty;
        }
    }
}
