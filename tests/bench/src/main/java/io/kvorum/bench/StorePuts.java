package io.kvorum.bench;

import io.kvorum.bench.measure.Latencies;
import io.kvorum.bench.measure.ProcessStats;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** In-process clients that put values sequentially. Not thread-safe. */
final class StorePuts {
    private static final Bytes VALUE = Bytes.utf8("x".repeat(256));
    private static final int FILLERS = 64;

    private final Store store;
    private final int keys;

    /** @param keys the number of keys, which are overwritten repeatedly */
    StorePuts(Store store, int keys) {
        this.store = store;
        this.keys = keys;
    }

    /** Writes every key once. */
    void fill() {
        AtomicInteger next = new AtomicInteger();
        BlockingClients.together(FILLERS, random -> {
            for (int key = next.getAndIncrement(); key < keys; key = next.getAndIncrement()) {
                put(key);
            }
            return new Latencies();
        });
    }

    /** @param pause the interval between the puts of one client; there is no wait if a put takes longer */
    BlockingClients.Figures measure(int clients, Duration lead, Duration length, Duration pause) {
        return new BlockingClients(ProcessStats.own(), random -> put(random.nextInt(keys)))
                .measure(clients, lead, length, pause);
    }

    /** Writes one of the keys. */
    void put(int key) {
        var put = new Operation.Put(Key.of("/registry/configmaps/default/object-" + key), VALUE);
        store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
    }
}
