package io.kvorum.raft;

import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.time.Duration;

/** A histogram of durations with etcd's buckets, each twice as wide as the previous one. Thread-safe. */
public final class DurationHistogram {
    private final Histogram histogram;

    /** @param first the upper bound of the first bucket */
    public DurationHistogram(Duration first, int buckets) {
        histogram = new Histogram(Buckets.exponential(first.toNanos() / 1e9, 2, buckets));
    }

    /** Uses etcd's buckets for disk latency: 1 ms to 8 s. */
    public static DurationHistogram ofDisk() {
        return new DurationHistogram(Duration.ofMillis(1), 14);
    }

    /** Uses etcd's buckets for peer round trips: 0.1 ms to 3 s. */
    public static DurationHistogram ofRoundTrip() {
        return new DurationHistogram(Duration.ofNanos(100_000), 16);
    }

    public void note(long nanos) {
        histogram.observeNanos(nanos);
    }

    public Histogram.Snapshot snapshot() {
        return histogram.snapshot();
    }
}
