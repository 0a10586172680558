package io.kvorum.mvcc.statemachine;

import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.mvcc.storage.Table;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Computes the hash by which etcd members compare their histories: CRC-32C over the table's keys and records, in order. A compacted
 * record is included only if it is the newest record of its key at the hashed revision and is not a deletion. The hash therefore does
 * not depend on how many compacted records a member has deleted so far. Stateless.
 */
final class HistoryHash {
    private HistoryHash() {}

    static int of(KeyIndex index, long upTo, long compacted, StoredState state) {
        Set<RevisionKey> kept = newestAt(index, upTo);
        CRC32C hash = new CRC32C();
        hash.update(Bytes.utf8(Table.RECORDS.text()).asReadOnlyBuffer());
        state.scan(Table.RECORDS, Bytes.EMPTY, (key, record) -> {
            RevisionKey at = RevisionKey.parse(key);
            if (at.main() > upTo) {
                return false;
            }
            boolean isOldDeletion = at.main() == compacted && RevisionKey.isTombstone(key);
            if (!isOldDeletion && (at.main() > compacted || kept.isEmpty() || kept.contains(at))) {
                hash.update(key.asReadOnlyBuffer());
                hash.update(record.asReadOnlyBuffer());
            }
            return true;
        });
        return (int) hash.getValue();
    }

    private static Set<RevisionKey> newestAt(KeyIndex index, long revision) {
        Set<RevisionKey> newest = new HashSet<>();
        for (KeyHistory history : index.in(KeyRange.all()).values()) {
            int place = history.aliveAt(revision);
            if (place >= 0) {
                newest.add(history.revision(place));
            }
        }
        return newest;
    }
}
