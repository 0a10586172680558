package io.kvorum.backups.state;

import io.kvorum.membership.SharedRecord;
import io.kvorum.model.Revision;
import io.kvorum.store.Store;
import java.util.UUID;

/**
 * This cluster's identity in the targets; see {@link io.kvorum.backups.repository.BackupWriter}.
 *
 * @param restores the number of restores in the datastore's revision when the identity was created
 */
public record WriterRecord(String id, String base, long restores) {
    public static final String NAME = "writer";

    /** Returns the identity, which is new after each restore of the datastore. */
    public static WriterRecord current(Store store) {
        long restores = store.readBarrier().value() / Revision.RESTORE_JUMP;
        return in(store).update(stored -> stored.restores == restores ? stored : stored.successor(restores));
    }

    /** Starts a new identity, because a copy of this cluster uses the present one. */
    public static WriterRecord renew(Store store) {
        return in(store).update(stored -> stored.successor(stored.restores));
    }

    private WriterRecord successor(long count) {
        return new WriterRecord(UUID.randomUUID().toString().substring(0, 8), id, count);
    }

    private static SharedRecord<WriterRecord> in(Store store) {
        return BackupRecords.of(store, NAME, WriterRecord.class, new WriterRecord("", "", 0));
    }
}
