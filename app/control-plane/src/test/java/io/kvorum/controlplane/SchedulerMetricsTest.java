package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.scheduler.PendingPods;
import io.kvorum.scheduler.SchedulingAttempt;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.junit.jupiter.api.Test;

class SchedulerMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final SchedulerMetrics metrics = new SchedulerMetrics(registry, "default-scheduler");

    @Test
    void attemptsLabelIsBounded() {
        long now = System.nanoTime();
        metrics.scheduled(new SchedulingAttempt(15, now, now));
        metrics.scheduled(new SchedulingAttempt(400, now, now));

        assertThat(Samples.of(registry))
                .containsEntry("scheduler_pod_scheduling_sli_duration_seconds{attempts=15+}", 2.0)
                .containsEntry("scheduler_schedule_attempts{profile=default-scheduler,result=scheduled}", 2.0);
    }

    @Test
    void stoppedSchedulerHasNoPendingPods() {
        metrics.started(() -> new PendingPods(0, 0, 3, 0));
        assertThat(Samples.of(registry)).containsEntry("scheduler_pending_pods{queue=unschedulable}", 3.0);

        metrics.stopped();

        assertThat(Samples.of(registry)).containsEntry("scheduler_pending_pods{queue=unschedulable}", 0.0);
    }
}
