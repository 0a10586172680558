package io.kvorum.mvcc.storage;

import io.kvorum.model.Bytes;

/** Reads the record of a change by its revision. Not thread-safe. */
@FunctionalInterface
public interface Records {
    Bytes at(RevisionKey revision);

    static Records of(StoredState state) {
        return revision -> mustRead(state, revision.ofValue());
    }

    /** @throws RecordMissing if the index references a record that is not on disk */
    static Bytes mustRead(StoredState state, Bytes key) {
        Bytes record = state.read(Table.RECORDS, key);
        if (record == null) {
            throw new RecordMissing(RevisionKey.parse(key));
        }
        return record;
    }
}
