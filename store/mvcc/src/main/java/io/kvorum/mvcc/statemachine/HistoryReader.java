package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Event;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.Records;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.mvcc.storage.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads stored revisions concurrently with the writing thread. If the revision is compacted during a read, the reader may get a {@link
 * RecordMissing} or gaps, so check {@link Mvcc#compacted()} again afterwards. Thread-safe.
 */
public final class HistoryReader {
    private final KeyIndex index;

    HistoryReader(KeyIndex index) {
        this.index = index;
    }

    /** @param revision the revision to read; {@link Operation.Range#at()} is ignored */
    public OperationResult.OfRange range(Operation.Range range, Revision revision, StoredState state) {
        return new RangeReader(index, Records.of(state)).read(range, revision.value(), new ReadBudget());
    }

    /** Returns true if, at a revision, the key exists with the given modified revision. Reads only the index. */
    public boolean isModifiedAt(Key key, Revision modified, Revision revision) {
        KeyHistory history = index.history(key);
        int place = history.aliveAt(revision.value());
        return place >= 0 && history.revision(place).main() == modified.value();
    }

    public KeyPage page(KeyRange range, Revision revision, KeyPage.Limit limit, StoredState state) {
        return new RangeReader(index, Records.of(state)).page(range, revision.value(), limit);
    }

    /** Runs a transaction whose branches only read, and only at the given revision. */
    public OperationResult.OfTxn txn(Operation.Txn txn, Revision revision, StoredState state) {
        return new TxnReader(index, Records.of(state), revision.value()).run(txn);
    }

    /**
     * Computes etcd's hash over the records up to a revision. Consistent members have the same hash.
     *
     * @param compacted the compacted revision at that time
     */
    public int hash(Revision upTo, Revision compacted, StoredState state) {
        return HistoryHash.of(index, upTo.value(), compacted.value(), state);
    }

    /** Returns the key's state before the revision, or null if the key did not exist or that state is compacted. */
    public @Nullable KeyValue before(Key key, Revision revision, StoredState state) {
        KeyHistory history = index.history(key);
        int place = history.aliveAt(revision.value() - 1);
        if (place < 0) {
            return null;
        }
        Bytes record = state.read(Table.RECORDS, history.revision(place).ofValue());
        return record == null ? null : RecordCodec.decode(record);
    }

    /**
     * The events of whole revisions from {@code from} up to at most {@code upTo}, read from disk.
     *
     * @param maxBytes after this many bytes of records, reading stops at the end of the current revision
     */
    public Chapter events(KeyRange range, Revision from, Revision upTo, long maxBytes, StoredState state) {
        List<Event> events = new ArrayList<>();
        long[] read = {0};
        long[] last = {upTo.value()};
        long[] current = {from.value()};
        state.scan(Table.RECORDS, RevisionKey.startOf(from.value()), (key, record) -> {
            RevisionKey at = RevisionKey.parse(key);
            if (at.main() > upTo.value()) {
                return false;
            }
            if (at.main() > current[0] && read[0] >= maxBytes) {
                last[0] = current[0];
                return false;
            }
            current[0] = at.main();
            read[0] += record.length() + RevisionKey.LENGTH;
            event(at, key, record, range, events);
            return true;
        });
        return new Chapter(new Revision(last[0]), events);
    }

    private static void event(RevisionKey at, Bytes key, Bytes record, KeyRange range, List<Event> events) {
        Key name = RecordCodec.keyOf(record);
        if (!range.contains(name)) {
            return;
        }
        events.add(
                RevisionKey.isTombstone(key)
                        ? new Event(Event.Type.DELETE, RevisionWriter.tombstone(name, at.main()), null)
                        : new Event(Event.Type.PUT, RecordCodec.decode(record), null));
    }

    /**
     * A chunk of history.
     *
     * @param upTo the chunk contains all events up to and including this revision
     */
    public record Chapter(Revision upTo, List<Event> events) {
        public Chapter {
            events = List.copyOf(events);
        }
    }
}
