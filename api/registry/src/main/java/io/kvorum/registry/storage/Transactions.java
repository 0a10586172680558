package io.kvorum.registry.storage;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchCache;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.ValueEncryption;
import io.kvorum.registry.request.ValueEncryption.Sealed;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.LeaderRole;
import io.kvorum.store.Store;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads single objects, and writes them with compare-and-swap. Thread-safe. */
public final class Transactions {
    private static final Sealed NOTHING = new Sealed(Bytes.EMPTY, List.of());
    /** The maximum number of attempts when the encryption keys change during a write. They change only a few times in a row. */
    private static final int SEAL_TRIES = 10;

    private static final Duration QUORUM_CHECK = Duration.ofMillis(100);

    private final Store store;
    private final WatchCache cache;
    private final ValueEncryption seal;
    private final StoreRequests requests;
    private final InstantSource clock;

    public Transactions(
            Store store, WatchCache cache, ValueEncryption seal, StoreRequests requests, InstantSource clock) {
        this.cache = cache;
        this.store = store;
        this.seal = seal;
        this.requests = requests;
        this.clock = clock;
    }

    /** Result of a conditional write. */
    public sealed interface Outcome {
        record Written(Revision revision) implements Outcome {}

        /** @param current null when there is no such object */
        record Raced(@Nullable StoredObject current) implements Outcome {}
    }

    /**
     * A write that succeeds only if the object is unchanged since it was read.
     *
     * @param expected {@link Revision#ZERO} if the object must not exist
     * @param value null to delete
     */
    public record Write(
            Key key, Revision expected, @Nullable Bytes value, Reservation reservation) {
        public Write with(Reservation more) {
            return new Write(key, expected, value, reservation.and(more));
        }

        private StoreRequests.Operation operation() {
            if (value == null) {
                return StoreRequests.Operation.DELETE;
            }
            return expected.equals(Revision.ZERO) ? StoreRequests.Operation.CREATE : StoreRequests.Operation.UPDATE;
        }
    }

    public @Nullable StoredObject read(Key key, Consistency consistency) {
        StoredObject cached = consistency == Consistency.SERIALIZABLE ? cache.findCurrent(key) : null;
        if (cached != null) {
            return cached;
        }
        if (consistency == Consistency.LINEARIZABLE) {
            rejectWithoutQuorum();
        }
        List<KeyValue> items = requests.timed(
                        StoreRequests.Operation.GET,
                        key,
                        () -> store.range(new Operation.Range(KeyRange.single(key)), consistency))
                .answer()
                .items();
        return items.isEmpty() ? null : stored(items.getFirst());
    }

    /** A linearizable read waits for a leader until its deadline, which is useful only during an election. */
    private void rejectWithoutQuorum() {
        if (ObjectReader.isLeaderlessBeyondElection(store, clock)) {
            store.readBarrier(QUORUM_CHECK);
        }
    }

    /** As {@link #read} for an unreadable object: returns a placeholder that has only its name. */
    public @Nullable StoredObject readUnreadable(ObjectPath path) {
        rejectWithoutQuorum();
        List<KeyValue> items = store.range(new Operation.Range(KeyRange.single(path.key())), Consistency.LINEARIZABLE)
                .answer()
                .items();
        return items.isEmpty()
                ? null
                : new StoredObject(path.key(), path.standIn(), items.getFirst().modified());
    }

    /** See {@link ValueEncryption#isStale}. */
    public boolean needsReencryption(Key key) {
        return seal.isStale(
                key,
                () ->
                        store
                                .range(new Operation.Range(KeyRange.single(key)), Consistency.SERIALIZABLE)
                                .answer()
                                .items()
                                .stream()
                                .map(KeyValue::value)
                                .findFirst()
                                .orElse(Bytes.EMPTY));
    }

    public Outcome write(Write write, @Nullable Fence fence) {
        for (int tries = 1; ; tries++) {
            Sealed sealed = write.value == null ? NOTHING : seal.seal(write.key, write.value);
            Outcome outcome = write(write, sealed, fence);
            boolean isFinal =
                    outcome instanceof Outcome.Written || sealed.compares().isEmpty() || tries >= SEAL_TRIES;
            if (isFinal || !seal.isOutdated(sealed)) {
                return outcome;
            }
        }
    }

    private Outcome write(Write write, Sealed sealed, @Nullable Fence fence) {
        List<Compare> compares = new ArrayList<>();
        compares.add(Compare.isModifiedAt(write.key, write.expected));
        compares.addAll(sealed.compares());
        compares.addAll(write.reservation.compares());
        List<Operation> success = new ArrayList<>();
        success.add(
                write.value == null
                        ? new Operation.DeleteRange(KeyRange.single(write.key), false)
                        : new Operation.Put(write.key, sealed.value()));
        success.addAll(write.reservation.writes());
        List<Operation> failure = List.of(new Operation.Range(KeyRange.single(write.key)));
        var answered = requests.timed(
                write.operation(),
                write.key,
                () -> LeaderRole.txn(store, new Operation.Txn(compares, success, failure), fence));
        if (answered.answer().succeeded()) {
            return new Outcome.Written(answered.revision());
        }
        return new Outcome.Raced(
                answered.answer().answers().getFirst() instanceof OperationResult.OfRange range
                                && !range.items().isEmpty()
                        ? stored(range.items().getFirst())
                        : null);
    }

    private StoredObject stored(KeyValue item) {
        return new StoredObject(item.key(), StoredValue.toJson(item, seal), item.modified());
    }
}
