package io.kvorum.engine.config;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The configuration of the embedded store.
 *
 * @param dataDirectory contains all data except the Raft log; created if missing
 * @param quotaBytes the space quota; above it, writes are rejected until data is deleted and compacted. As in etcd, a negative value
 *     disables it
 * @param maxRequestBytes the maximum size of a write
 * @param requestDeadline the timeout of a write or a linearizable read
 * @param maxWaitingRequests the maximum number of writes in flight
 * @param maxWaitingBytes the maximum total size of writes in flight
 * @param maxViews the maximum number of concurrent disk reads
 * @param historyBytes the size of the event cache for watchers that lag slightly; others read from disk
 * @param autoCompaction the leader's automatic compaction policy
 * @param indexBytes the heap of the key index above which the etcd API rejects puts and new leases
 */
public record EngineConfig(
        Path dataDirectory,
        long quotaBytes,
        long maxRequestBytes,
        Duration requestDeadline,
        int maxWaitingRequests,
        long maxWaitingBytes,
        int maxViews,
        long historyBytes,
        AutoCompaction autoCompaction,
        long indexBytes) {
    private static final long MIB = 1 << 20;

    public EngineConfig {
        quotaBytes = quotaBytes < 0 ? Long.MAX_VALUE : quotaBytes;
    }

    /**
     * The defaults use etcd's quota and request size. The request timeout is 10 s to allow for slow disks; etcd's is 5 s plus two
     * election timeouts.
     */
    public static EngineConfig in(Path dataDirectory) {
        return new EngineConfig(
                dataDirectory,
                2048 * MIB,
                3 * MIB / 2,
                Duration.ofSeconds(10),
                5000,
                64 * MIB,
                64,
                8 * MIB,
                AutoCompaction.NONE,
                Runtime.getRuntime().maxMemory() / 4);
    }

    public EngineConfig withQuotaBytes(long bytes) {
        return new EngineConfig(
                dataDirectory,
                bytes,
                maxRequestBytes,
                requestDeadline,
                maxWaitingRequests,
                maxWaitingBytes,
                maxViews,
                historyBytes,
                autoCompaction,
                indexBytes);
    }

    public EngineConfig withRequestDeadline(Duration deadline) {
        return new EngineConfig(
                dataDirectory,
                quotaBytes,
                maxRequestBytes,
                deadline,
                maxWaitingRequests,
                maxWaitingBytes,
                maxViews,
                historyBytes,
                autoCompaction,
                indexBytes);
    }

    public EngineConfig withHistoryBytes(long bytes) {
        return new EngineConfig(
                dataDirectory,
                quotaBytes,
                maxRequestBytes,
                requestDeadline,
                maxWaitingRequests,
                maxWaitingBytes,
                maxViews,
                bytes,
                autoCompaction,
                indexBytes);
    }

    public EngineConfig withAutoCompaction(AutoCompaction compaction) {
        return new EngineConfig(
                dataDirectory,
                quotaBytes,
                maxRequestBytes,
                requestDeadline,
                maxWaitingRequests,
                maxWaitingBytes,
                maxViews,
                historyBytes,
                compaction,
                indexBytes);
    }

    public EngineConfig withIndexBytes(long bytes) {
        return new EngineConfig(
                dataDirectory,
                quotaBytes,
                maxRequestBytes,
                requestDeadline,
                maxWaitingRequests,
                maxWaitingBytes,
                maxViews,
                historyBytes,
                autoCompaction,
                bytes);
    }
}
