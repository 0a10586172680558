package io.kvorum.model.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/** The upper bounds of a histogram's buckets, shared by all its series. Immutable. */
public final class Buckets {
    /** Prometheus's default buckets, in seconds. */
    public static final Buckets DEFAULT_SECONDS = of(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10);

    /** Upstream's buckets for API and datastore requests, in seconds. */
    public static final Buckets REQUEST_SECONDS =
            of(0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60);

    /** etcd's buckets for disk latency: 1 ms to 8 s. */
    public static final Buckets DISK_SECONDS = exponential(0.001, 2, 14);

    /** etcd's buckets for round trips between members: 0.1 ms to 3 s. */
    public static final Buckets ROUND_TRIP_SECONDS = exponential(0.0001, 2, 16);

    private final double[] bounds;

    private Buckets(double[] bounds) {
        this.bounds = bounds;
    }

    /** @param finite in ascending order; the bucket {@code +Inf} is added */
    public static Buckets of(double... finite) {
        double[] bounds = Arrays.copyOf(finite, finite.length + 1);
        bounds[finite.length] = Double.POSITIVE_INFINITY;
        return new Buckets(bounds);
    }

    public static Buckets exponential(double first, double factor, int count) {
        return of(DoubleStream.iterate(first, bound -> bound * factor)
                .limit(count)
                .toArray());
    }

    int size() {
        return bounds.length;
    }

    /** Returns the index of the value's bucket. Searches linearly, because most values are in the first buckets. */
    int indexOf(double value) {
        int index = 0;
        while (value > bounds[index]) {
            index++;
        }
        return index;
    }

    List<Double> bounds() {
        return DoubleStream.of(bounds).boxed().toList();
    }
}
