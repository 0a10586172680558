package io.kvorum.controlplane;

import io.kvorum.client.RestClientMetrics;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.store.LeaderRole;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.Set;

/** The metrics of the controllers and the scheduler. They are registered once and shared by all leadership terms. Thread-safe. */
final class LeaderMetrics {
    private static final Map<LeaderRole, String> COMPONENTS =
            Map.of(LeaderRole.CONTROLLERS, "kube-controller-manager", LeaderRole.SCHEDULER, "kube-scheduler");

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
        setLeading(Set.of(), false);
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

    void setLeading(Set<LeaderRole> roles, boolean isLeading) {
        // The term of an elected server may end after the same server has become the datastore's leader.
        COMPONENTS.forEach(
                (role, name) -> leading.labelValues(name).inc(roles.contains(role) ? (isLeading ? 1 : -1) : 0));
    }
}
