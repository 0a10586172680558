package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.reconcile.WorkQueue;
import io.kvorum.model.task.Backoff;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WorkQueueMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final WorkQueueMetrics metrics = new WorkQueueMetrics(registry);
    private final WorkQueue<String> queue = queue();

    @Test
    void waitingKeyIsCountedOnce() {
        queue.add("a");
        queue.add("a");
        queue.add("b");

        assertThat(Samples.of(registry))
                .containsEntry("workqueue_adds{name=q}", 2.0)
                .containsEntry("workqueue_depth{name=q}", 2.0);
    }

    @Test
    void keyIsUnfinishedWorkUntilItIsDone() throws InterruptedException {
        queue.add("a");
        queue.take(Duration.ZERO);
        assertThat(Samples.of(registry))
                .containsEntry("workqueue_depth{name=q}", 0.0)
                .containsEntry("workqueue_queue_duration_seconds{name=q}", 1.0)
                .hasEntrySatisfying(
                        "workqueue_unfinished_work_seconds{name=q}",
                        seconds -> assertThat(seconds).isPositive());

        queue.addFailed("a");
        queue.done("a");

        assertThat(Samples.of(registry))
                .containsEntry("workqueue_retries{name=q}", 1.0)
                .containsEntry("workqueue_work_duration_seconds{name=q}", 1.0)
                .containsEntry("workqueue_unfinished_work_seconds{name=q}", 0.0)
                .containsEntry("workqueue_longest_running_processor_seconds{name=q}", 0.0);
    }

    @Test
    void closedQueueHasNoGaugesAndItsSuccessorContinuesTheCounters() {
        queue.add("a");
        queue.close();
        assertThat(Samples.of(registry)).doesNotContainKey("workqueue_depth{name=q}");

        queue().add("b");

        assertThat(Samples.of(registry))
                .containsEntry("workqueue_adds{name=q}", 2.0)
                .containsEntry("workqueue_depth{name=q}", 1.0);
    }

    @Test
    void queuesWithTheSameNameAreCombined() {
        queue.add("a");
        queue().add("a");

        assertThat(Samples.of(registry)).containsEntry("workqueue_depth{name=q}", 2.0);
    }

    private WorkQueue<String> queue() {
        var created = new WorkQueue<String>(Backoff.CONTROLLER);
        metrics.export("q", created);
        return created;
    }
}
