package io.kvorum.kubelet.meter;

import io.kvorum.model.IpFamily;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.network.proxy.SyncListener;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The measurements of the service proxy's syncs, with upstream's labels and buckets. Thread-safe. */
public final class ProxyMeters implements SyncListener {

    private static final Buckets PROGRAMMING_BOUNDS =
            Buckets.of(Stream.of(linear(0, 0.25, 3), linear(1, 1, 59), linear(60, 5, 12), linear(120, 30, 7))
                    .flatMapToDouble(bounds -> bounds)
                    .toArray());

    private final InstantSource clock;
    private final String family;
    private final Histograms syncs = new Histograms(Buckets.exponential(0.001, 2, 15), "ip_family");
    private final Histograms programming = new Histograms(PROGRAMMING_BOUNDS, "ip_family");
    private final AtomicLong failures = new AtomicLong();
    private volatile Instant lastSync = Instant.EPOCH;

    /** @param primary labels all measurements, because one sync covers both families */
    public ProxyMeters(IpFamily primary, InstantSource clock) {
        this.family = primary.toString();
        this.clock = clock;
        syncs.declare(family);
        programming.declare(family);
    }

    private static DoubleStream linear(double first, double width, int count) {
        return DoubleStream.iterate(first, bound -> bound + width).limit(count);
    }

    @Override
    public void synced(Duration duration, List<Instant> triggerTimes) {
        Instant now = clock.instant();
        lastSync = now;
        syncs.observe(duration, family);
        // Anyone who may write an EndpointSlice can set a trigger time, also one in the distant future.
        triggerTimes.forEach(
                time -> programming.observe(time.isAfter(now) ? Duration.ZERO : Duration.between(time, now), family));
    }

    @Override
    public void failed(Duration duration) {
        syncs.observe(duration, family);
        failures.incrementAndGet();
    }

    public String family() {
        return family;
    }

    public Histograms syncs() {
        return syncs;
    }

    public Histograms programming() {
        return programming;
    }

    public long failures() {
        return failures.get();
    }

    /** Returns the end of the last successful sync; the epoch before the first one. */
    public Instant lastSync() {
        return lastSync;
    }
}
