package io.kvorum.store;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Answer;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The datastore interface: a revisioned, ordered key-value store with etcd's semantics. Acknowledged writes are durable on a quorum.
 * Thread-safe; calls block and throw a {@link StoreException} on failure.
 */
public interface Store extends AutoCloseable {
    Answered<Answer.OfRange> range(Operation.Range range, Consistency consistency);

    /**
     * Reads the first keys of a range at a revision, from this replica if it has reached that revision. {@link KeyScan} reads a whole
     * range this way. The default suits a store that can only limit the number of keys and rejects a response that is too large.
     */
    default KeyPage page(KeyRange range, Revision at, KeyPage.Limit limit) {
        Consistency consistency = Consistency.SERIALIZABLE;
        int items = limit.items();
        while (true) {
            try {
                Answer.OfRange answer = range(new Operation.Range(range, at, items), consistency)
                        .answer();
                return new KeyPage(answer.items(), answer.more());
            } catch (StoreException.ResponseTooLarge e) {
                if (items == 1) {
                    throw e;
                }
                items = Math.ceilDiv(items, 8);
            } catch (StoreException.FutureRevision e) {
                if (consistency == Consistency.LINEARIZABLE) {
                    throw e;
                }
                consistency = Consistency.LINEARIZABLE; // the member that answered lags behind
            }
        }
    }

    /**
     * Runs a transaction; a single put or delete is one without compares. All it writes is there at the revision of the
     * answer, which is also the one that its first writing operation gave its key. The embedded store makes one revision of
     * a transaction, as etcd does; a store in a database makes one for each key.
     */
    default Answered<Answer.OfTxn> txn(Operation.Txn txn) {
        return txn(txn, null);
    }

    /** Runs a transaction that only the leader of the fence's term may make. */
    Answered<Answer.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence);

    /** Forgets history before the revision; reads and watches of it then answer {@link StoreException.Compacted}. */
    void compact(Revision revision);

    /** @throws StoreException.Compacted at once when the start is compacted */
    WatchStream watch(WatchRequest request);

    /** Blocks until this replica has seen every write acknowledged before the call. */
    Revision readBarrier();

    /**
     * As {@link #readBarrier()}, for a reader that has something better to do than wait for a leader that is gone: after
     * its patience it goes on waiting only while this replica knows who leads.
     *
     * @throws StoreException.NoQuorum also when patience is over and no leader is known
     */
    Revision readBarrier(Duration patience);

    /**
     * Whether a serializable read would find the key as it was written at this revision. False also if the store would have to read
     * to know.
     */
    default boolean isCurrent(Key key, Revision modified) {
        return false;
    }

    StoreStatus status();

    /** Since when this replica knows of no leader; empty while it knows one. For every read: it costs next to nothing. */
    Optional<Instant> leaderlessSince();

    /** Why writes are refused while its data is out of reach, for people: such as {@code no quorum}. */
    default String outageReason() {
        return "no quorum";
    }

    /** Calls the listener now and at every change of leadership, in order, on a thread of the store; it must not block. */
    void onLeadership(LeadershipListener listener);

    /** Receives leadership changes. */
    @FunctionalInterface
    interface LeadershipListener {
        /** @param fence the fence to write under while this member leads; null while it does not */
        void leadership(@Nullable Fence fence);
    }

    @Override
    void close();
}
