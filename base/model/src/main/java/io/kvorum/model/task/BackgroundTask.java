package io.kvorum.model.task;

import io.kvorum.model.TimerGrid;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a step repeatedly on its own thread until it is closed. After any exception the step runs again, with a backoff. The task reports
 * its health to the {@link TaskRegistry}, and a run that exceeds its deadline counts as hung. Thread-safe.
 *
 * <pre>{@code
 * task = BackgroundTask.named("known-servers").every(INTERVAL).expecting(IOException.class).start(this::save);
 * }</pre>
 */
public final class BackgroundTask implements AutoCloseable {
    private static final Duration DEFAULT_DEADLINE = Duration.ofMinutes(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FOREVER = Duration.ofDays(36_500);

    /** One run of a task. It throws its failures and leaves logging them to the task. */
    public interface Step {
        void run() throws Exception;
    }

    /** A call that blocks until there is work, such as taking from a queue or accepting a connection. */
    public interface Wait<T extends @Nullable Object, E extends Exception> {
        T get() throws E;
    }

    private final Builder settings;
    private final Step step;
    private final Optional<TaskRegistry> registry;
    private final TaskMonitor monitor;
    private final Thread thread;
    private volatile boolean isWoken;
    private volatile boolean isClosed;

    private BackgroundTask(Builder settings, Step step) {
        this.settings = settings;
        this.step = step;
        this.registry = settings.registry.or(TaskRegistry::installed);
        this.monitor = new TaskMonitor(
                new TaskMonitor.Settings(settings.name, settings.subject, settings.deadline, settings.isNeededForPods),
                registry.map(each -> each.usageOf(settings.name)).orElseGet(TaskUsage::new),
                settings.nanoTime);
        this.thread = (settings.isOnPlatformThread ? Threads.platform(settings.name) : Threads.virtual(settings.name))
                .newThread(this::run);
    }

    /** @param name a constant in kebab case; it labels a metric, so put what varies into {@link Builder#subject} */
    public static Builder named(String name) {
        return new Builder(name);
    }

    /** Starts a task from {@link Builder#build}. Call it once. */
    public void start() {
        thread.start();
    }

    /** Runs the step now, or again after the current run. Does not shorten a backoff. */
    public void wake() {
        isWoken = true;
        LockSupport.unpark(thread);
    }

    /** Waits for work within a step. The time does not count against the deadline. */
    public <T extends @Nullable Object, E extends Exception> T idle(Wait<T, E> wait) throws E {
        monitor.idle();
        try {
            return wait.get();
        } finally {
            monitor.busy();
        }
    }

    /** Records a success within a long step, such as an established stream, and restarts the deadline. */
    public void progressed() {
        monitor.succeeded();
    }

    public boolean isClosed() {
        return isClosed;
    }

    public TaskHealth health() {
        return monitor.health(thread);
    }

    boolean mayBeUnhealthy() {
        return monitor.mayBeUnhealthy();
    }

    /** Stops the task: interrupts the current run and waits up to five seconds for it. A step may call this to make its run the last. */
    @Override
    public void close() {
        cancel();
        if (!thread.equals(Thread.currentThread()) && thread.isAlive()) {
            try {
                thread.join(CLOSE_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The first half of {@link #close}, which does not wait: for callers that must not block, or that close many tasks. */
    public void cancel() {
        isClosed = true;
        LockSupport.unpark(thread);
        if (settings.isInterruptible && !thread.equals(Thread.currentThread())) {
            thread.interrupt();
        }
    }

    private void run() {
        registry.ifPresent(each -> each.add(this));
        try {
            pause(settings.initialDelay, true);
            while (!isClosed) {
                runOnce();
            }
        } finally {
            registry.ifPresent(each -> each.remove(this));
        }
    }

    private void runOnce() {
        try {
            isWoken = false;
            monitor.busy();
            step.run();
            Duration interval = settings.interval.get();
            monitor.idle();
            monitor.succeeded();
            if (settings.isOnce) {
                cancel();
            }
            pause(interval.compareTo(FOREVER) < 0 ? TimerGrid.align(interval) : FOREVER, true);
        } catch (Throwable failure) { // the top of the thread
            if (!isClosed) {
                boolean isExpected = settings.expected.stream().anyMatch(type -> type.isInstance(failure));
                pause(settings.backoff.after(monitor.failed(failure, isExpected)), false);
            }
        }
    }

    private void pause(Duration time, boolean endsWhenWoken) {
        long total = (time.compareTo(FOREVER) < 0 ? time : FOREVER).toNanos();
        long start = total > 0 ? System.nanoTime() : 0;
        for (long left = total; left > 0; left = total - (System.nanoTime() - start)) {
            var _ = Thread.interrupted(); // a pending interrupt would end every park at once
            if (isClosed || (endsWhenWoken && isWoken)) {
                return;
            }
            LockSupport.parkNanos(this, left);
        }
    }

    /** The settings of one task. By default the step runs at the start and after each {@link #wake}. Not thread-safe. */
    public static final class Builder {
        private static final Duration FIRST_RETRY = Duration.ofMillis(200);

        private final String name;
        private String subject = "";
        private Supplier<Duration> interval = () -> FOREVER;
        private Duration initialDelay = Duration.ZERO;
        private Duration deadline = DEFAULT_DEADLINE;
        private Backoff backoff = new Backoff(FIRST_RETRY, Duration.ofSeconds(5));
        private List<Class<? extends Exception>> expected = List.of();
        private boolean isOnce;
        private boolean isNeededForPods;
        private boolean isOnPlatformThread;
        private boolean isInterruptible = true;
        private Optional<TaskRegistry> registry = Optional.empty();
        private LongSupplier nanoTime = System::nanoTime;

        private Builder(String name) {
            this.name = name;
        }

        /** Names the object that this instance works on, such as a resource or a server. */
        public Builder subject(String subject) {
            this.subject = subject;
            return this;
        }

        /** Sets the pause after each successful run. A pause of whole seconds ends on the {@link TimerGrid}. */
        public Builder every(Duration interval) {
            return every(() -> interval);
        }

        /** Computes the pause after each successful run. */
        public Builder every(Supplier<Duration> interval) {
            this.interval = interval;
            return this;
        }

        /** Runs the step again without a pause, for a step that blocks in {@link BackgroundTask#idle}. */
        public Builder continuously() {
            return every(Duration.ZERO);
        }

        /** Ends the task after its first successful run. */
        public Builder untilSuccess() {
            isOnce = true;
            return this;
        }

        /** Delays the first run, unless the task is woken. */
        public Builder after(Duration initialDelay) {
            this.initialDelay = initialDelay;
            return this;
        }

        /** Sets the time after which a run counts as hung; five minutes by default. */
        public Builder deadline(Duration deadline) {
            this.deadline = deadline;
            return this;
        }

        /** Sets the pauses after failures; by default they double from 200 ms to 5 s. */
        public Builder backoff(Duration first, Duration most) {
            this.backoff = new Backoff(first, most);
            return this;
        }

        /** Declares the failures of the environment, which make the task {@code RETRYING} instead of {@code FAILED}. */
        @SafeVarargs
        @SuppressWarnings("varargs") // List.of only copies the array
        public final Builder expecting(Class<? extends Exception>... types) {
            this.expected = List.of(types);
            return this;
        }

        /** Makes the Node not Ready while this task fails or hangs. */
        public Builder neededForPods() {
            isNeededForPods = true;
            return this;
        }

        /** Uses a thread of the operating system, for a step that blocks in native code or on a disk. */
        public Builder onPlatformThread() {
            isOnPlatformThread = true;
            return this;
        }

        /** Closes without an interrupt, which would close a shared channel that the step uses. */
        public Builder uninterruptible() {
            isInterruptible = false;
            return this;
        }

        /** Reports to this registry instead of the installed one, and measures health with this clock. */
        public Builder reportingTo(TaskRegistry registry, LongSupplier nanoTime) {
            this.registry = Optional.of(registry);
            this.nanoTime = nanoTime;
            return this;
        }

        /** Creates the task without starting it, so that the step can use the field that holds it. */
        public BackgroundTask build(Step step) {
            return new BackgroundTask(this, step);
        }

        public BackgroundTask start(Step step) {
            BackgroundTask task = build(step);
            task.start();
            return task;
        }
    }
}
