package io.kvorum.engine.state;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.KeyValue;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Loads a state as a starting member does, but without a Raft log or threads, and reads its current keys. Stateless. */
public final class RestoredKeys {
    private static final KeyPage.Limit PAGE = new KeyPage.Limit(1000, 1 << 20);

    private RestoredKeys() {}

    /**
     * Visits the keys in ascending order. Holds the key index and one page of values in memory.
     *
     * @param dataDirectory as in {@link RestoredState#create}; no store may have it open
     * @return the number of keys
     */
    public static long read(Path dataDirectory, Consumer<KeyValue> visitor) {
        EngineConfig config = EngineConfig.in(dataDirectory);
        // A read that finds corruption throws an exception, so no listener is needed.
        try (var current = new CurrentReplica(config, _ -> {})) {
            Replica replica = current.get();
            KeyRange rest = KeyRange.all();
            long keys = 0;
            while (true) {
                KeyPage page;
                try (LayeredState state = replica.state(config.requestDeadline())) {
                    page = replica.reader().page(rest, replica.newest(), PAGE, state);
                }
                page.items().forEach(visitor);
                keys += page.items().size();
                if (!page.hasMore()) {
                    return keys;
                }
                rest = new KeyRange(page.items().getLast().key().bytes().concat(Bytes.wrap(new byte[1])), rest.end());
            }
        }
    }
}
