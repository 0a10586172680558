package io.kvorum.model.metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * One series of a histogram, in a single array. The Prometheus library's histogram needs an object per bucket and several times the
 * memory. Thread-safe; a scrape can see an observation's count before its sum.
 */
public final class Histogram {
    private final Buckets buckets;
    /** The count of each bucket, followed by the bits of the sum. */
    private final AtomicLongArray cells;

    /**
     * The state of a histogram at a scrape.
     *
     * @param bounds inclusive and ascending; the last is infinite
     * @param counts one per bound, not cumulative
     */
    public record Snapshot(List<Double> bounds, List<Long> counts, double sum) {
        public long count() {
            return counts.stream().mapToLong(Long::longValue).sum();
        }
    }

    public Histogram(Buckets buckets) {
        this.buckets = buckets;
        this.cells = new AtomicLongArray(buckets.size() + 1);
    }

    /** Observes a duration, in seconds. */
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

    public Snapshot snapshot() {
        List<Long> counts =
                IntStream.range(0, buckets.size()).mapToObj(cells::get).toList();
        return new Snapshot(buckets.bounds(), counts, Double.longBitsToDouble(cells.get(buckets.size())));
    }
}
