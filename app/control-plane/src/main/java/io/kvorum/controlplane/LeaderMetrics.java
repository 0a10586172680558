package io.kvorum.controlplane;

import io.kvorum.client.RestClientMetrics;
import io.kvorum.scheduler.SchedulerConfig;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** The metrics of the controllers and the scheduler. They are registered once and shared by all leadership terms. Thread-safe. */
final class LeaderMetrics {
    private final RestClientMetrics requests = new RestClientMetrics();
    private final WorkQueueMetrics queues;
    private final SchedulerMetrics scheduler;
    private final Gauge leading;

    LeaderMetrics(PrometheusRegistry registry) {
        RestClientCollectors.register(requests, registry);
        this.queues = new WorkQueueMetrics(registry);
        this.scheduler = new SchedulerMetrics(registry, SchedulerConfig.DEFAULT_NAME);
        this.leading = Gauge.builder()
                .name("leader_election_master_status")
                .help("1 if this server runs the named component, otherwise 0.")
                .labelNames("name")
                .withoutExemplars()
                .register(registry);
        setLeading(false);
    }

    RestClientMetrics requests() {
        return requests;
    }

    WorkQueueMetrics queues() {
        return queues;
    }

    SchedulerMetrics scheduler() {
        return scheduler;
    }

    void setLeading(boolean isLeading) {
        leading.labelValues("kube-controller-manager").set(isLeading ? 1 : 0);
        leading.labelValues("kube-scheduler").set(isLeading ? 1 : 0);
    }
}
