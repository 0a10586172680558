package io.kvorum.store.testing;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.Store;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Wraps a store with text keys, values and events, to keep tests short. */
public interface StoreCalls {
    /** The timeout for expected events. */
    Duration TIMEOUT = Duration.ofSeconds(20);

    /** Returns the store under test. */
    Store store();

    default Revision put(String key, String value) {
        return put(key, value, null);
    }

    default Revision put(String key, String value, @Nullable Fence fence) {
        return store().txn(txn(new Operation.Put(Key.of(key), Bytes.utf8(value))), fence)
                .revision();
    }

    default Revision delete(String key) {
        return store().txn(txn(new Operation.DeleteRange(KeyRange.single(Key.of(key)), false)))
                .revision();
    }

    /** Returns a transaction without comparisons. */
    static Operation.Txn txn(Operation... operations) {
        return new Operation.Txn(List.of(), List.of(operations), List.of());
    }

    default Optional<String> get(String key) {
        return get(key, Revision.ZERO);
    }

    default Optional<String> get(String key, Revision at) {
        OperationResult.OfRange answer = store().range(
                        new Operation.Range(KeyRange.single(Key.of(key)), at, 0), Consistency.LINEARIZABLE)
                .answer();
        return answer.items().stream().map(item -> item.value().utf8()).findFirst();
    }

    /** The keys on this replica, with or without a quorum. */
    default List<String> keys(String prefix) {
        return store()
                .range(new Operation.Range(KeyRange.prefix(Key.of(prefix))), Consistency.SERIALIZABLE)
                .answer()
                .items()
                .stream()
                .map(KeyValue::key)
                .map(Key::toString)
                .toList();
    }

    /** @param start the first revision to watch; 0 watches only future changes */
    default WatchStream watch(String prefix, long start) {
        return store().watch(new WatchRequest(KeyRange.prefix(Key.of(prefix)), new Revision(start), true));
    }

    /** Waits for the given number of events and returns them as text. */
    static List<String> take(WatchStream watch, int count) throws InterruptedException {
        List<String> seen = new ArrayList<>();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (seen.size() < count) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("only " + seen + " within " + TIMEOUT);
            }
            watch.next(Duration.ofMillis(200))
                    .ifPresent(batch ->
                            batch.events().stream().map(StoreCalls::text).forEach(seen::add));
        }
        return seen;
    }

    /** Formats an event as revision, key, value and previous value, for example {@code 4 a/1=y was x}. */
    static String text(Event event) {
        String previous =
                event.previous() == null ? "" : " was " + event.previous().value();
        String now = event.type() == Event.Type.DELETE
                ? " deleted"
                : "=" + event.now().value();
        return event.now().modified() + " " + event.now().key() + now + previous;
    }
}
