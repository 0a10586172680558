package io.kvorum.apiserver.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * One series of a histogram, in a single array. The Prometheus library's histogram needs an object per bucket and several times the
 * memory. Thread-safe; a scrape can see an observation's count before its sum.
 */
public final class Distribution {
    private final Buckets buckets;
    /** The count of each bucket, followed by the bits of the sum. */
    private final AtomicLongArray cells;

    public Distribution(Buckets buckets) {
        this.buckets = buckets;
        this.cells = new AtomicLongArray(buckets.size() + 1);
    }

    public void observeNanos(long nanos) {
        observe(nanos / 1e9);
    }

    public void observe(double value) {
        cells.incrementAndGet(buckets.indexOf(value));
        int sum = buckets.size();
        long before;
        do {
            before = cells.get(sum);
        } while (!cells.compareAndSet(
                sum, before, Double.doubleToRawLongBits(Double.longBitsToDouble(before) + value)));
    }

    /** Returns the number of observations. */
    public long count() {
        long count = 0;
        for (int i = 0; i < buckets.size(); i++) {
            count += cells.get(i);
        }
        return count;
    }

    HistogramDataPointSnapshot snapshot(Labels labels) {
        long[] counts = new long[buckets.size()];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = cells.get(i);
        }
        double sum = Double.longBitsToDouble(cells.get(counts.length));
        return new HistogramDataPointSnapshot(
                ClassicHistogramBuckets.of(buckets.bounds(), counts), sum, labels, Exemplars.EMPTY, 0);
    }
}
