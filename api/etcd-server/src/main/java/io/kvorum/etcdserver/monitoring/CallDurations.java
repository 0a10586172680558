package io.kvorum.etcdserver.monitoring;

import io.kvorum.raft.DurationHistogram.Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** A histogram of call durations with Prometheus's default buckets, which etcd uses for gRPC. Thread-safe. */
final class CallDurations {
    private static final double[] BOUNDS_SECONDS = {
        0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, Double.POSITIVE_INFINITY
    };

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_SECONDS.length);
    private final LongAdder totalNanos = new LongAdder();

    void observe(long nanos) {
        double seconds = nanos / 1e9;
        int bucket = 0;
        while (seconds > BOUNDS_SECONDS[bucket]) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        totalNanos.add(nanos);
    }

    /** Returns the cumulative buckets in ascending order. */
    List<Bucket> buckets() {
        List<Bucket> buckets = new ArrayList<>();
        long count = 0;
        for (int i = 0; i < BOUNDS_SECONDS.length; i++) {
            count += counts.get(i);
            buckets.add(new Bucket(BOUNDS_SECONDS[i], count));
        }
        return buckets;
    }

    double totalSeconds() {
        return totalNanos.sum() / 1e9;
    }
}
