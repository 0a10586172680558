package io.kvorum.model.task;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running background tasks of a process, and the source of every report on their health. Thread-safe.
 *
 * <p>A node installs its registry as the JVM's handler of uncaught exceptions, where each task finds it when it is built. So no task can be
 * left out. Without an installed registry, as in the test library, tasks are retried and logged but not listed.
 */
public final class TaskRegistry implements Thread.UncaughtExceptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(TaskRegistry.class);
    private static final Duration HANG_CHECK_INTERVAL = Duration.ofSeconds(30);

    private final Set<BackgroundTask> tasks = ConcurrentHashMap.newKeySet();
    /** Bounded, because task names are constants. */
    private final Map<String, TaskUsage> usage = new ConcurrentHashMap<>();

    /** Installs a registry for the rest of the process's life, or returns the one that is installed. */
    public static synchronized TaskRegistry install() {
        return installed().orElseGet(() -> {
            var registry = new TaskRegistry();
            Thread.setDefaultUncaughtExceptionHandler(registry);
            // Reading a task's health logs a hang.
            BackgroundTask.named("hang-check").every(HANG_CHECK_INTERVAL).start(registry::unhealthy);
            BackgroundTask.named("carrier-watchdog")
                    .every(CarrierWatchdog.INTERVAL)
                    .onPlatformThread()
                    .start(new CarrierWatchdog(CarrierWatchdog.INTERVAL)::check);
            return registry;
        });
    }

    static Optional<TaskRegistry> installed() {
        return Thread.getDefaultUncaughtExceptionHandler() instanceof TaskRegistry registry
                ? Optional.of(registry)
                : Optional.empty();
    }

    /** Returns the health of all running tasks, sorted by name and subject. */
    public List<TaskHealth> all() {
        return healthOf(tasks.stream());
    }

    /** Like {@link #all}, but omits healthy tasks at little cost. */
    public List<TaskHealth> unhealthy() {
        return healthOf(tasks.stream().filter(BackgroundTask::mayBeUnhealthy)).stream()
                .filter(task -> task.state() != TaskHealth.State.HEALTHY)
                .toList();
    }

    private static List<TaskHealth> healthOf(Stream<BackgroundTask> some) {
        return some.map(BackgroundTask::health)
                .sorted(Comparator.comparing(TaskHealth::name).thenComparing(TaskHealth::subject))
                .toList();
    }

    /** Returns the tasks that have failed or hang. */
    public List<TaskHealth> broken() {
        return unhealthy().stream().filter(TaskHealth::isBroken).toList();
    }

    /** Returns the work done since the process started, by task name. */
    public SortedMap<String, TaskUsage> usage() {
        return new TreeMap<>(usage);
    }

    TaskUsage usageOf(String name) {
        return usage.computeIfAbsent(name, _ -> new TaskUsage());
    }

    void add(BackgroundTask task) {
        tasks.add(task);
    }

    void remove(BackgroundTask task) {
        tasks.remove(task);
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        LOG.atError().addKeyValue("thread", thread.getName()).setCause(failure).log("a thread ended with an exception");
    }
}
