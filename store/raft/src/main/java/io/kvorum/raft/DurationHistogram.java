package io.kvorum.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** A histogram of durations, with each bucket twice as wide as the previous one. Thread-safe. */
public final class DurationHistogram {
    private final long[] bounds;
    private final LongAdder[] counts;
    private final LongAdder nanos = new LongAdder();

    /** @param first the upper bound of the first bucket */
    public DurationHistogram(Duration first, int buckets) {
        bounds = new long[buckets];
        counts = new LongAdder[buckets + 1];
        for (int i = 0; i < buckets; i++) {
            bounds[i] = first.toNanos() << i;
            counts[i] = new LongAdder();
        }
        counts[buckets] = new LongAdder();
    }

    /** Uses etcd's buckets for disk latency: 1 ms to 8 s. */
    public static DurationHistogram ofDisk() {
        return new DurationHistogram(Duration.ofMillis(1), 14);
    }

    /** Uses etcd's buckets for peer round trips: 0.1 ms to 3 s. */
    public static DurationHistogram ofRoundTrip() {
        return new DurationHistogram(Duration.ofNanos(100_000), 16);
    }

    public void note(long took) {
        int bucket = 0;
        while (bucket < bounds.length && took > bounds[bucket]) {
            bucket++;
        }
        counts[bucket].increment();
        nanos.add(took);
    }

    /**
     * The cumulative count up to an inclusive bound.
     *
     * @param seconds the bound; infinite for the last bucket
     */
    public record Bucket(double seconds, long count) {}

    /** Returns the buckets in ascending order. The last one counts all observations. */
    public List<Bucket> buckets() {
        List<Bucket> all = new ArrayList<>(counts.length);
        long sum = 0;
        for (int i = 0; i < counts.length; i++) {
            sum += counts[i].sum();
            all.add(new Bucket(i < bounds.length ? bounds[i] / 1e9 : Double.POSITIVE_INFINITY, sum));
        }
        return all;
    }

    public double totalSeconds() {
        return nanos.sum() / 1e9;
    }
}
