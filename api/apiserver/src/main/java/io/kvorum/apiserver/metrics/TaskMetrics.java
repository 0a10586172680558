package io.kvorum.apiserver.metrics;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.kvorum.model.task.TaskRegistry;
import java.util.List;
import java.util.Locale;

/** The metric of the background tasks. A task's subject is not a label, because subjects are unbounded. Stateless. */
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
    }
}
