package io.kvorum.snapshot.catalogue;

import java.time.Instant;
import java.util.Optional;

/** The identity of a snapshot, regardless of where it is stored. */
public interface NamedSnapshot {
    SnapshotName name();

    Instant createdAt();

    /** The recorded version of the data; empty if there is no record, or if it was not fetched. */
    Optional<DataVersion> data();

    default boolean isStale() {
        return data().filter(DataVersion::isStale).isPresent();
    }
}
