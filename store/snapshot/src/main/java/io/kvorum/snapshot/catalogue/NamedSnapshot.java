package io.kvorum.snapshot.catalogue;

import java.time.Instant;

/** The identity of a snapshot, regardless of where it is stored. */
public interface NamedSnapshot {
    SnapshotName name();

    Instant createdAt();
}
