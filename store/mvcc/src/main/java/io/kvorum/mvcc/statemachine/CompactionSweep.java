package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.storage.Changes;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.mvcc.storage.Table;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Deletes compacted history in bounded steps: first from the index, key by key, then from the disk, record by record. A record
 * is kept if the index still references it. After a crash, the sweep restarts. Not thread-safe.
 *
 * <pre>
 *   idle --aimAt--> index --last key--> records --last record--> idle, or index again for a newer target
 * </pre>
 */
final class CompactionSweep {
    private enum Phase {
        IDLE,
        INDEX,
        RECORDS
    }

    /** The number of index keys that a step may process in place of one record, because a key takes far less time than a record. */
    private static final int KEYS_A_RECORD = 16;

    private final KeyIndex index;
    private Phase phase = Phase.IDLE;
    private long wanted;
    private long target;
    private @Nullable Key lastKey;
    private Bytes nextRecord = Bytes.EMPTY;

    CompactionSweep(KeyIndex index) {
        this.index = index;
    }

    void aimAt(long revision) {
        wanted = revision;
        if (phase == Phase.IDLE) {
            begin();
        }
    }

    private void begin() {
        target = wanted;
        lastKey = null;
        nextRecord = Bytes.EMPTY;
        phase = Phase.INDEX;
    }

    boolean hasWork() {
        return phase != Phase.IDLE;
    }

    void step(Changes changes, int maxEntries) {
        switch (phase) {
            case IDLE -> {}
            case INDEX -> sweepIndex(maxEntries * KEYS_A_RECORD);
            case RECORDS -> sweepRecords(changes, maxEntries);
        }
    }

    private void sweepIndex(int maxKeys) {
        for (int i = 0; i < maxKeys; i++) {
            Map.Entry<Key, KeyHistory> entry = lastKey == null ? index.first() : index.after(lastKey);
            if (entry == null) {
                phase = Phase.RECORDS;
                return;
            }
            lastKey = entry.getKey();
            KeyHistory kept = entry.getValue().compactedAt(target);
            if (kept != entry.getValue()) {
                index.write(entry.getKey(), kept);
            }
        }
    }

    private void sweepRecords(Changes changes, int maxEntries) {
        int[] seen = {0};
        boolean[] isCut = {false};
        changes.before().scan(Table.RECORDS, nextRecord, (key, record) -> {
            RevisionKey at = RevisionKey.parse(key);
            if (at.main() > target) {
                return false;
            }
            if (seen[0]++ == maxEntries) {
                isCut[0] = true;
                nextRecord = key;
                return false;
            }
            if (!index.history(RecordCodec.keyOf(record)).contains(at)) {
                changes.delete(Table.RECORDS, key);
            }
            return true;
        });
        if (!isCut[0]) {
            finish(changes);
        }
    }

    private void finish(Changes changes) {
        changes.put(Table.META, Mvcc.SWEPT, Mvcc.number(target));
        phase = Phase.IDLE;
        if (wanted > target) {
            begin();
        }
    }
}
