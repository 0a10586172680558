package io.kvorum.membership;

import io.kvorum.http.client.ServerJson;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** A JSON value in the datastore. A missing, empty or malformed value reads as the initial one. Thread-safe. */
public record SharedRecord<T>(Store store, String path, Class<T> type, T initial) {

    private static final int MAX_CONFLICTS = 50;

    /** Reads this server's replica, which needs no quorum. */
    public T peek() {
        return value(item(Consistency.SERIALIZABLE));
    }

    public T read() {
        return value(item(Consistency.LINEARIZABLE));
    }

    /** Returns true if the value was last written before a snapshot restore. */
    public boolean isFromSnapshot() {
        return item(Consistency.LINEARIZABLE)
                .filter(item -> store.readBarrier().value() - item.modified().value() >= Revision.RESTORE_JUMP)
                .isPresent();
    }

    /** Changes the value by compare-and-swap, and returns the new one. Creates it if it is missing. */
    public T update(UnaryOperator<T> change) {
        for (int attempt = 0; attempt < MAX_CONFLICTS; attempt++) {
            Optional<KeyValue> item = item(Consistency.LINEARIZABLE);
            T before = value(item);
            T after = change.apply(before);
            Compare guard = item.map(found -> Compare.isModifiedAt(key(), found.modified()))
                    .orElse(Compare.isMissing(key()));
            var put = new Operation.Put(key(), Bytes.wrap(JsonMapper.shared().writeValueAsBytes(after)));
            if ((item.isPresent() && after.equals(before))
                    || store.txn(new Operation.Txn(List.of(guard), List.of(put), List.of()))
                            .answer()
                            .succeeded()) {
                return after;
            }
        }
        throw new StoreException.Busy();
    }

    private Optional<KeyValue> item(Consistency consistency) {
        return store.range(new Operation.Range(KeyRange.single(key())), consistency).answer().items().stream()
                .findFirst();
    }

    private T value(Optional<KeyValue> item) {
        try {
            return item.map(found -> ServerJson.read(found.value().toByteArray(), type))
                    .orElse(initial);
        } catch (JacksonException _) {
            return initial;
        }
    }

    private Key key() {
        return Key.of(path);
    }
}
