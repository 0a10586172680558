package io.kvorum.sql;

import java.time.Duration;

/**
 * The configuration of a SQL datastore.
 *
 * @param maxRequestBytes the maximum size of a write
 * @param requestDeadline the timeout of a write, including its time in the queue
 * @param maxWaitingRequests the maximum number of writes in flight
 * @param historyBytes the size of the event cache for watchers that lag slightly; others read from the database
 * @param readers the maximum number of concurrent reads
 * @param quotaBytes the space quota of a database file; above it, puts are rejected until keys are deleted and the alarm is disarmed
 */
public record SqlSettings(
        long maxRequestBytes,
        Duration requestDeadline,
        int maxWaitingRequests,
        long historyBytes,
        int readers,
        long quotaBytes) {
    private static final long MIB = 1 << 20;

    /** The value of {@code quotaBytes} that disables the quota. */
    public static final long NO_QUOTA = Long.MAX_VALUE;

    /** The embedded store's defaults, except for the quota, which K3s applies only to etcd. */
    public static final SqlSettings DEFAULT = new SqlSettings(3 * MIB / 2, Duration.ofSeconds(10), 5000, 8 * MIB, 4);

    /** Uses no quota. */
    public SqlSettings(
            long maxRequestBytes, Duration requestDeadline, int maxWaitingRequests, long historyBytes, int readers) {
        this(maxRequestBytes, requestDeadline, maxWaitingRequests, historyBytes, readers, NO_QUOTA);
    }

    public SqlSettings withQuotaBytes(long bytes) {
        return new SqlSettings(maxRequestBytes, requestDeadline, maxWaitingRequests, historyBytes, readers, bytes);
    }
}
