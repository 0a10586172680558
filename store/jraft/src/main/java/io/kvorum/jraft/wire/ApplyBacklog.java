package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Limits the committed entries that a follower holds in memory while it applies them more slowly than they arrive. Thread-safe.
 *
 * <p>JRaft's own limit includes uncommitted entries. A follower over that limit could reject the very entry that commits them.
 */
final class ApplyBacklog {
    static final long MAX_BYTES = 16 << 20;
    /** Small requests are counted together, so that the map stays short. */
    private static final long MIN_CHUNK_BYTES = 64 << 10;

    private final LongSupplier appliedIndex;
    /** Bytes of accepted entries, by the index of the last one. */
    private final TreeMap<Long, Long> accepted = new TreeMap<>();

    private long committedIndex;

    ApplyBacklog(LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
    }

    /**
     * Returns true if the follower may accept the request. Heartbeats and probes are always accepted, because they carry the commit
     * index.
     */
    synchronized boolean admits(AppendEntriesRequest request) {
        committedIndex = Math.max(committedIndex, request.getCommittedIndex());
        accepted.headMap(appliedIndex.getAsLong(), true).clear();
        long bytes = 0;
        for (long chunk : accepted.headMap(Math.min(committedIndex, request.getPrevLogIndex()), true)
                .values()) {
            bytes += chunk;
        }
        return request.getEntriesCount() == 0 || bytes <= MAX_BYTES;
    }

    /** Records that the follower has appended the request's entries, replacing any earlier entries at the same indexes. */
    synchronized void appended(AppendEntriesRequest request) {
        if (request.getEntriesCount() == 0) {
            return;
        }
        accepted.tailMap(request.getPrevLogIndex(), false).clear();
        long bytes = request.getData().size();
        if (!accepted.isEmpty() && accepted.lastEntry().getValue() < MIN_CHUNK_BYTES) {
            bytes += accepted.pollLastEntry().getValue();
        }
        accepted.put(request.getPrevLogIndex() + request.getEntriesCount(), bytes);
    }
}
