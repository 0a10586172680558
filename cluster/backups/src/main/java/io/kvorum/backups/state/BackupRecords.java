package io.kvorum.backups.state;

import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;

/** The records of backups in the datastore. Stateless. */
public final class BackupRecords {
    public static final String PREFIX = "/kvorum/backup/";

    private BackupRecords() {}

    public static <T> SharedRecord<T> of(Store store, String name, Class<T> type, T initial) {
        return new SharedRecord<>(store, PREFIX + name, type, initial);
    }
}
