package io.kvorum.apiserver.metrics;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.kvorum.model.task.TaskRegistry;
import java.util.List;
import java.util.Locale;

/** The metrics of the background tasks. A task's subject is not a label, because subjects are unbounded. Stateless. */
public final class TaskMetrics {
    private TaskMetrics() {}

    public static void register(MetricFamilies families, TaskRegistry tasks) {
        families.gauge(
                "kvorum_background_tasks",
                "Background tasks of the process, by name and state: healthy, retrying, failed or hung.",
                List.of("task", "state"),
                series -> tasks.all().stream()
                        .collect(groupingBy(
                                task -> List.of(task.name(), task.state().name().toLowerCase(Locale.ROOT)), counting()))
                        .forEach((labels, count) -> series.call((double) count, labels.toArray(String[]::new))));
        families.counter(
                "kvorum_background_task_wakeups_total",
                "Times that the background tasks of a name started a run or continued after waiting for work.",
                List.of("task"),
                series -> tasks.usage().forEach((name, usage) -> series.call((double) usage.wakeUps(), name)));
        families.counter(
                "kvorum_background_task_busy_seconds_total",
                "Elapsed time of the runs of the background tasks of a name, without their waits for work.",
                List.of("task"),
                series -> tasks.usage()
                        .forEach((name, usage) -> series.call(usage.busyTime().toNanos() / 1e9, name)));
    }
}
