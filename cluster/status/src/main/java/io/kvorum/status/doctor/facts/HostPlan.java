package io.kvorum.status.doctor.facts;

import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The address and the directories to measure on a host.
 *
 * @param datastore null on an agent, and with an external datastore
 */
public record HostPlan(
        String address, Path dataDir, @Nullable Datastore datastore) {
    /** The snapshot settings of a datastore on this host. A snapshot should exist from {@code snapshotDue} on. */
    public record Datastore(Path snapshotDirectory, boolean isScheduled, Instant snapshotDue) {}
}
