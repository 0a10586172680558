package io.kvorum.simulation;

import io.kvorum.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A log entry.
 *
 * @param payload empty for Raft-internal entries
 * @param membership the membership from this entry on; null if it does not change
 */
record LogEntry(long term, Bytes payload, @Nullable Membership membership) {}
