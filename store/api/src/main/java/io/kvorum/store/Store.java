package io.kvorum.store;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The datastore interface: a revisioned, ordered key-value store with etcd's semantics. Acknowledged writes are durable on a quorum.
 * Thread-safe; calls block and throw a {@link StoreException} on failure.
 */
public interface Store extends AutoCloseable {
    Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency);

    /**
     * Reads the first keys of a range at a revision, from this replica if it has reached that revision. {@link KeyScan} reads a whole
     * range this way. The default implementation suits a store that can only limit the number of keys and that rejects a response that
     * is too large. A page that times out is also retried with fewer keys.
     */
    default KeyPage page(KeyRange range, Revision at, KeyPage.Limit limit) {
        Consistency consistency = Consistency.SERIALIZABLE;
        int items = limit.items();
        while (true) {
            try {
                OperationResult.OfRange answer = range(new Operation.Range(range, at, items), consistency)
                        .answer();
                return new KeyPage(answer.items(), answer.more());
            } catch (StoreException.ResponseTooLarge | StoreException.TimedOut e) {
                if (items == 1) {
                    throw e;
                }
                items = Math.ceilDiv(items, 8);
            } catch (StoreException.FutureRevision e) {
                if (consistency == Consistency.LINEARIZABLE) {
                    throw e;
                }
                consistency = Consistency.LINEARIZABLE; // the member that responded is lagging
            }
        }
    }

    /**
     * Runs a transaction; a single put or delete is one without compares. All its writes are visible at the response's revision, which
     * is also the revision of its first write operation. The embedded store creates one revision per transaction, as etcd does; a SQL
     * store creates one per key.
     */
    default Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn) {
        return txn(txn, null);
    }

    /** Runs a transaction that succeeds only in the fence's term. */
    Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence);

    /**
     * Compacts the history before the revision. Reads and watches of the compacted history then fail with {@link
     * StoreException.Compacted}.
     */
    void compact(Revision revision);

    /** @throws StoreException.Compacted immediately if the start revision is compacted */
    WatchStream watch(WatchRequest request);

    /** Blocks until this replica has seen every write acknowledged before the call. */
    Revision readBarrier();

    /**
     * Like {@link #readBarrier()}, but after {@code timeout} it keeps waiting only while this replica has a leader.
     *
     * @throws StoreException.NoQuorum also if the timeout has passed and there is no leader
     */
    Revision readBarrier(Duration timeout);

    /**
     * Returns true if a serializable read would find the key with this modified revision. Returns false if checking would require a
     * read.
     */
    default boolean isCurrent(Key key, Revision modified) {
        return false;
    }

    /** Makes the writes that this replica has seen readable after a crash, even if it restarts without a quorum. */
    default void flush() {}

    StoreStatus status();

    /** The time since which this replica has had no leader; empty if it has one. Cheap enough for every read. */
    Optional<Instant> leaderlessSince();

    /**
     * Makes every later transaction check atomically that the key does not exist. If it exists, the transaction writes nothing and the
     * store stops with this reason. Only the stores that several servers share implement it.
     */
    default void stopIfPresent(Key key, String reason) {
        throw new UnsupportedOperationException("this datastore is not shared");
    }

    /** @throws StoreException.Stopped if a SQL store or an external etcd serves nothing until a restart; not thrown during an outage */
    default void rejectIfStopped() {}

    /** A human-readable reason why writes are rejected during an outage, such as {@code no quorum}. */
    default String outageReason() {
        return "no quorum";
    }

    /** A problem of this replica that an operator must fix, such as a full disk; empty if there is none. */
    default Optional<String> trouble() {
        return Optional.empty();
    }

    /** Calls the listener now and on every leadership change, in order, on a thread of the store. The listener must not block. */
    void onLeadership(LeadershipListener listener);

    /** Receives leadership changes. */
    @FunctionalInterface
    interface LeadershipListener {
        /** @param fence the fence for writes while this member is the leader; otherwise null */
        void leadership(@Nullable Fence fence);
    }

    @Override
    void close();
}
