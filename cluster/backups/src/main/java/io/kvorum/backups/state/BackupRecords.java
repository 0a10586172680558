package io.kvorum.backups.state;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.model.Sha256;
import io.kvorum.store.Store;

/** The records of backups in the datastore. Stateless. */
public final class BackupRecords {
    public static final String PREFIX = "/kvorum/backup/";

    private BackupRecords() {}

    public static <T> SharedRecord<T> of(Store store, String name, Class<T> type, T initial) {
        return new SharedRecord<>(store, PREFIX + name, type, initial);
    }

    /** Returns the record of one target. */
    public static <T> SharedRecord<T> of(Store store, String kind, BackupTarget target, Class<T> type, T initial) {
        return of(store, kind + "/" + Sha256.hex(target.text()).substring(0, 16), type, initial);
    }
}
