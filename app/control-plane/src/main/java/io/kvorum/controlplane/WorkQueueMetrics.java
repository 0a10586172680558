package io.kvorum.controlplane;

import io.kvorum.client.reconcile.QueueObserver;
import io.kvorum.client.reconcile.WorkQueue;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * Upstream's metrics of work queues. Counters and histograms continue when a queue is replaced by another of the same name. Gauges are
 * read from the open queues during a scrape, so a closed queue has none. Thread-safe.
 */
final class WorkQueueMetrics {
    private static final String NAME = "name";
    /** From 10 ns to 10 s. Computed by repeated multiplication, because upstream's {@code le} labels contain its rounding errors. */
    private static final double[] BUCKETS =
            DoubleStream.iterate(1e-8, bound -> bound * 10).limit(10).toArray();

    private final PrometheusRegistry registry;
    private final Set<Recorder> open = ConcurrentHashMap.newKeySet();
    private final Counter adds;
    private final Counter retries;
    private final Histogram queueDurations;
    private final Histogram workDurations;

    WorkQueueMetrics(PrometheusRegistry registry) {
        this.registry = registry;
        this.adds = counter(
                "workqueue_adds_total", "Keys added to a work queue, excluding those that were already waiting.");
        this.retries = counter(
                "workqueue_retries_total",
                "Keys scheduled for later processing, after a failure or a requested delay.");
        this.queueDurations = histogram("workqueue_queue_duration_seconds", "Time that a key waited for a worker.");
        this.workDurations = histogram("workqueue_work_duration_seconds", "Time that a worker took to process a key.");
        gauge("workqueue_depth", "Keys that wait for a worker.", WorkQueue.Load::depth, Double::sum);
        gauge(
                "workqueue_unfinished_work_seconds",
                "Total running time of the keys that are being processed.",
                load -> load.unfinishedNanos() / 1e9,
                Double::sum);
        gauge(
                "workqueue_longest_running_processor_seconds",
                "Longest running time among the keys that are being processed.",
                load -> load.longestNanos() / 1e9,
                Double::max);
    }

    /** Records a queue's metrics until it is closed. The values of queues with the same name are combined. */
    void export(String name, WorkQueue<?> queue) {
        var recorder = new Recorder(name, queue);
        open.add(recorder);
        queue.observeWith(recorder);
    }

    private Counter counter(String name, String help) {
        return Counter.builder()
                .name(name)
                .help(help)
                .labelNames(NAME)
                .withoutExemplars()
                .register(registry);
    }

    private Histogram histogram(String name, String help) {
        return Histogram.builder()
                .name(name)
                .help(help)
                .labelNames(NAME)
                .classicOnly()
                .classicUpperBounds(BUCKETS)
                .withoutExemplars()
                .register(registry);
    }

    private void gauge(
            String name, String help, ToDoubleFunction<WorkQueue.Load> value, BinaryOperator<Double> combine) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(NAME)
                .callback(samples -> {
                    Map<String, Double> byName = new TreeMap<>();
                    open.forEach(recorder ->
                            byName.merge(recorder.name, value.applyAsDouble(recorder.queue.load()), combine));
                    byName.forEach((queue, combined) -> samples.call(combined, queue));
                })
                .register(registry);
    }

    /** The series of one queue, looked up once. */
    private final class Recorder implements QueueObserver {
        private final String name;
        private final WorkQueue<?> queue;
        private final CounterDataPoint added;
        private final CounterDataPoint retried;
        private final DistributionDataPoint waited;
        private final DistributionDataPoint worked;

        private Recorder(String name, WorkQueue<?> queue) {
            this.name = name;
            this.queue = queue;
            this.added = adds.labelValues(name);
            this.retried = retries.labelValues(name);
            this.waited = queueDurations.labelValues(name);
            this.worked = workDurations.labelValues(name);
        }

        @Override
        public void added() {
            added.inc();
        }

        @Override
        public void retried() {
            retried.inc();
        }

        @Override
        public void taken(long waitedNanos) {
            waited.observe(waitedNanos / 1e9);
        }

        @Override
        public void processed(long tookNanos) {
            worked.observe(tookNanos / 1e9);
        }

        @Override
        public void closed() {
            open.remove(this);
        }
    }
}
