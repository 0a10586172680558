package io.kvorum.mvcc;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;

/**
 * A key and its value at one revision.
 *
 * @param created the revision that created this generation of the key
 * @param modified the revision of the last change
 * @param version the number of changes since the creation; 1 for a new key, 0 for a deletion
 */
public record KeyValue(Key key, Bytes value, Revision created, Revision modified, long version, LeaseId lease) {
    public KeyValue withoutValue() {
        return new KeyValue(key, Bytes.EMPTY, created, modified, version, lease);
    }
}
