package io.kvorum.etcdserver.service;

import io.grpc.Context;
import io.grpc.Status;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The waiter queue behind etcd's locks and elections. Each waiter puts a key with its lease under a common prefix, and proceeds when all
 * keys created before its own are deleted. Thread-safe.
 */
final class WaiterQueue {
    private static final Duration LOOK_UP = Duration.ofMillis(500);
    /** As in etcd, a caller without a lease gets one that is never renewed. */
    private static final long OWN_LEASE_SECONDS = 60;

    private final EmbeddedStore store;
    private final RequestAuthorizer gate;
    private final RandomGenerator random;

    WaiterQueue(EmbeddedStore store, RequestAuthorizer gate, RandomGenerator random) {
        this.store = store;
        this.gate = gate;
        this.random = random;
    }

    /** @param given the lease ID from the client; 0 for none */
    LeaseId lease(long given) {
        if (given != 0) {
            return new LeaseId(given);
        }
        LeaseId lease = new LeaseId(random.nextLong(1, Long.MAX_VALUE));
        AuthCheck authCheck = gate.pass().isAuthenticated().allowance();
        store.maintenance().indexLimit().admitLease(() -> store.leases().grant(lease, OWN_LEASE_SECONDS, authCheck));
        return lease;
    }

    /**
     * A waiter's key.
     *
     * @param created its create revision
     * @param isNew whether this call created it
     */
    record Place(Key key, Revision created, boolean isNew, Bytes value) {}

    static Bytes prefix(Bytes name) {
        return name.concat(Bytes.utf8("/"));
    }

    /** Creates the waiter's key, or finds the one that the lease already has. */
    Place enter(Bytes name, LeaseId lease, Bytes value) {
        Key key = new Key(prefix(name).concat(Bytes.utf8(Long.toHexString(lease.value()))));
        Operation.Txn txn = new Operation.Txn(
                List.of(new Compare.OfNumber(KeyRange.single(key), Compare.Target.CREATED, Compare.Relation.EQUAL, 0)),
                List.of(new Operation.Put(key, value, lease, false, false, false)),
                List.of(new Operation.Range(KeyRange.single(key))));
        Revisioned<OperationResult.OfTxn> answered = run(txn);
        if (answered.answer().succeeded()) {
            return new Place(key, answered.revision(), true, value);
        }
        KeyValue held = ((OperationResult.OfRange) answered.answer().answers().getFirst())
                .items()
                .getFirst();
        return new Place(key, held.created(), false, held.value());
    }

    /** Waits until all earlier keys are deleted, or the client cancels. */
    void awaitTurn(Bytes name, Place place) {
        KeyRange all = KeyRange.prefix(new Key(prefix(name)));
        while (true) {
            Operation.Range before = new Operation.Range(
                    all,
                    Revision.ZERO,
                    1,
                    Operation.SortOrder.DESCENDING,
                    Operation.SortTarget.CREATED,
                    false,
                    false,
                    new Operation.RevisionFilter(0, 0, 0, place.created().value() - 1));
            Revisioned<OperationResult.OfRange> answered = store.range(before, Consistency.LINEARIZABLE);
            if (answered.answer().items().isEmpty()) {
                return;
            }
            awaitDeletion(answered.answer().items().getFirst().key(), answered.revision(), place);
        }
    }

    private void awaitDeletion(Key key, Revision since, Place place) {
        WatchRequest request = new WatchRequest(KeyRange.single(key), new Revision(since.value() + 1), false);
        try (WatchStream watch = store.watch(request)) {
            while (true) {
                Optional<WatchBatch> batch = watch.next(LOOK_UP);
                if (batch.isPresent() && batch.get().events().stream().anyMatch(WaiterQueue::isDeletion)) {
                    return;
                }
                if (Context.current().isCancelled()) {
                    leave(place.key(), place.created());
                    throw Status.CANCELLED
                            .withDescription("the client disconnected")
                            .asRuntimeException();
                }
            }
        } catch (StoreException.Compacted e) {
            // The history was compacted: reread the queue.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED
                    .withDescription("the server is shutting down")
                    .asRuntimeException();
        }
    }

    private static boolean isDeletion(Event event) {
        return event.type() == Event.Type.DELETE;
    }

    /** Returns true if the key still exists; its lease may have expired during the wait. */
    boolean isHeld(Place place) {
        Operation.Range range = new Operation.Range(KeyRange.single(place.key()));
        return store.range(range, Consistency.LINEARIZABLE).answer().items().stream()
                .anyMatch(item -> item.created().equals(place.created()));
    }

    /** Returns the oldest key, which is the current holder. */
    Optional<KeyValue> first(Bytes name) {
        Operation.Range range = new Operation.Range(
                KeyRange.prefix(new Key(prefix(name))),
                Revision.ZERO,
                1,
                Operation.SortOrder.ASCENDING,
                Operation.SortTarget.CREATED,
                false,
                false,
                Operation.RevisionFilter.NONE);
        gate.pass().reads(range.range());
        return store.range(range, Consistency.LINEARIZABLE).answer().items().stream()
                .findFirst();
    }

    /** Updates the key if it still has this create revision; returns false otherwise. */
    boolean write(Key key, Revision created, LeaseId lease, Bytes value) {
        return run(whileHeld(key, created, new Operation.Put(key, value, lease, false, false, false)))
                .answer()
                .succeeded();
    }

    /** Deletes the key if it still has this create revision. */
    void leave(Key key, Revision created) {
        Revisioned<OperationResult.OfTxn> ignored =
                run(whileHeld(key, created, new Operation.DeleteRange(KeyRange.single(key), false)));
    }

    private static Operation.Txn whileHeld(Key key, Revision created, Operation operation) {
        Compare isSame = new Compare.OfNumber(
                KeyRange.single(key), Compare.Target.CREATED, Compare.Relation.EQUAL, created.value());
        return new Operation.Txn(List.of(isSame), List.of(operation), List.of());
    }

    private Revisioned<OperationResult.OfTxn> run(Operation.Txn txn) {
        AuthCheck authCheck = gate.pass().runs(txn).allowance();
        return store.maintenance().indexLimit().admit(txn, () -> store.txn(txn, authCheck));
    }
}
