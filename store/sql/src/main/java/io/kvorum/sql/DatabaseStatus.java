package io.kvorum.sql;

import io.kvorum.store.StoreStatus;

/**
 * The status of a SQL datastore.
 *
 * @param compactionLag the number of compacted revisions that are still in the table
 */
public record DatabaseStatus(StoreStatus store, long sizeBytes, long compactionLag) {}
