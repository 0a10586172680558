package io.kvorum.store;

import io.kvorum.model.Revision;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The current revision and quorum state of the store.
 *
 * @param quorumLostAt null while there is a quorum
 * @param lastContact when this replica was last known to be up to date
 */
public record StoreStatus(
        Revision revision, Revision compacted, @Nullable Instant quorumLostAt, Instant lastContact) {}
