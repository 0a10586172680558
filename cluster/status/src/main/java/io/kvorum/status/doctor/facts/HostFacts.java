package io.kvorum.status.doctor.facts;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measurements of one host.
 *
 * @param fsync null on an agent, and with an external datastore
 * @param snapshots null in the same cases
 */
public record HostFacts(
        Fact<List<Disk>> disks,
        Fact<Memory> memory,
        Fact<Uplink> uplink,
        @Nullable Fact<Fsync> fsync,
        @Nullable Fact<Snapshots> snapshots) {
    /** A file system, named by one of the node's directories on it. */
    public record Disk(String directory, long freeBytes, long totalBytes) {}

    /** The memory that is available without swapping, and all memory. */
    public record Memory(long availableBytes, long totalBytes) {}

    /** The network interface that has the node IP. */
    public record Uplink(String device, int mtuBytes) {}

    /** The median time to append one page to a file in the datastore's directory and sync it. */
    public record Fsync(String directory, Duration median) {}

    /**
     * The state of a server's local snapshots.
     *
     * @param newest null if there is none
     * @param due the time from which a snapshot should exist
     * @param joined the time at which the host became a server
     */
    public record Snapshots(
            String directory, boolean isScheduled, @Nullable Instant newest, Instant due, Instant joined) {}
}
