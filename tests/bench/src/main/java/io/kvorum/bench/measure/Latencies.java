package io.kvorum.bench.measure;

import java.util.Arrays;
import java.util.List;

/** All latency samples, in nanoseconds. Not thread-safe. */
public final class Latencies {
    private long[] values = new long[1024];
    private int size;

    public void add(long nanos) {
        if (size == values.length) {
            values = Arrays.copyOf(values, size * 2);
        }
        values[size++] = nanos;
    }

    public int size() {
        return size;
    }

    public static Latencies merged(List<Latencies> parts) {
        Latencies whole = new Latencies();
        whole.size = parts.stream().mapToInt(Latencies::size).sum();
        whole.values = new long[Math.max(1, whole.size)];
        int at = 0;
        for (Latencies part : parts) {
            System.arraycopy(part.values, 0, whole.values, at, part.size);
            at += part.size;
        }
        Arrays.sort(whole.values, 0, whole.size);
        return whole;
    }

    /** The percentile of merged samples; NaN if there are none. */
    public double millisAt(double share) {
        if (size == 0) {
            return Double.NaN;
        }
        int rank = (int) Math.ceil(share * size) - 1;
        return values[Math.clamp(rank, 0, size - 1)] / 1e6;
    }
}
