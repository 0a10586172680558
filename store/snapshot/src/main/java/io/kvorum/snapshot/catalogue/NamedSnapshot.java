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

    /** The warning for the user if this snapshot is stale. */
    default Optional<String> warning() {
        return isStale() ? Optional.of(staleWarning(name().text())) : Optional.empty();
    }

    static String staleWarning(String name) {
        return "Snapshot %s is stale: it was saved without a quorum and may lack recent changes.".formatted(name);
    }
}
