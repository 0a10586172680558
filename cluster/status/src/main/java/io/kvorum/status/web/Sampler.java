package io.kvorum.status.web;

import io.kvorum.store.StoreStatus;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/** Takes the samples for the charts from procfs and in-memory counters, without requests to the API or to other servers. Thread-safe. */
public final class Sampler {
    /** The possible names of the request counter, which the metrics registry may list with or without its suffix. */
    private static final List<String> REQUESTS = List.of("apiserver_request", "apiserver_request_total");

    private final Supplier<StoreStatus> store;
    private final PrometheusRegistry metrics;
    private final InstantSource clock;

    public Sampler(Supplier<StoreStatus> store, PrometheusRegistry metrics, InstantSource clock) {
        this.store = store;
        this.metrics = metrics;
        this.clock = clock;
    }

    History.Sample sample() {
        StoreStatus status = store.get();
        return new History.Sample(
                clock.instant(),
                status.quorumLostAt() == null,
                HostUsage.read(Path.of("/proc")),
                (double) status.revision().value(),
                requests());
    }

    private double requests() {
        return metrics.scrape(REQUESTS::contains).stream()
                .filter(metric -> REQUESTS.contains(metric.getMetadata().getName()))
                .filter(CounterSnapshot.class::isInstance)
                .flatMap(metric -> ((CounterSnapshot) metric).getDataPoints().stream())
                .map(CounterSnapshot.CounterDataPointSnapshot::getValue)
                .reduce(Double::sum)
                .orElse(Double.NaN);
    }
}
