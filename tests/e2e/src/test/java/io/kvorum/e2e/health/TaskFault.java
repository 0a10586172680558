package io.kvorum.e2e.health;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import io.kvorum.model.task.TaskHealth;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** A fault in one background task of this JVM. It changes the task by reflection, so that the product needs no hook. Not thread-safe. */
final class TaskFault {
    static final String MESSAGE = "injected fault";

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Backoff SHORT_BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofMillis(200));
    private static final Duration SHORT_DEADLINE = Duration.ofSeconds(1);

    private final BackgroundTask task;
    private final Thread thread;
    private final Object step;
    private final Object builder;
    private final Object backoff;
    private final Object monitor;
    private final Object monitorSettings;
    private final CountDownLatch released = new CountDownLatch(1);

    TaskFault(BackgroundTask task) throws ReflectiveOperationException {
        this.task = task;
        this.thread = (Thread) read(task, "thread");
        this.step = read(task, "step");
        this.builder = read(task, "settings");
        this.backoff = read(builder, "backoff");
        this.monitor = read(task, "monitor");
        this.monitorSettings = read(monitor, "settings");
    }

    /** Makes each run throw, and waits until the task reports that. */
    void fail() throws ReflectiveOperationException {
        field(builder, "backoff").set(builder, SHORT_BACKOFF);
        replaceStep(() -> {
            throw new UnsupportedOperationException(MESSAGE);
        });
        await(
                "is not reported",
                () -> task.health().isBroken() && task.health().reason().contains(MESSAGE));
    }

    /** Blocks the next run, and waits until the task reports that. */
    void hang() throws ReflectiveOperationException {
        TaskHealth health = task.health();
        Constructor<?> settings = monitorSettings.getClass().getDeclaredConstructors()[0];
        settings.setAccessible(true);
        field(monitor, "settings")
                .set(
                        monitor,
                        settings.newInstance(
                                health.name(), health.subject(), SHORT_DEADLINE, health.isNeededForPods()));
        replaceStep(() -> {
            var _ = released.await(5, TimeUnit.MINUTES);
        });
        await("is not reported", () -> task.health().state() == TaskHealth.State.HUNG);
    }

    /** Removes the fault, and waits for a success after the last failure. */
    void release() throws ReflectiveOperationException {
        field(task, "step").set(task, step);
        field(monitor, "settings").set(monitor, monitorSettings);
        long start = System.nanoTime();
        released.countDown();
        try {
            await(
                    "does not recover",
                    () -> task.health()
                            .sinceSuccess()
                            .filter(age -> age.toNanos() < System.nanoTime() - start)
                            .isPresent());
        } finally {
            field(builder, "backoff").set(builder, backoff);
        }
    }

    /** Ends the current wait of the task, so that it runs the new step. */
    private void replaceStep(BackgroundTask.Step replacement) throws ReflectiveOperationException {
        field(task, "step").set(task, replacement);
        task.wake();
        await("does not finish its run", () -> isIn("idle") || isIn("pause") || isInReplacement());
        if (isIn("idle")) {
            thread.interrupt();
        }
        if (task.health().name().equals("member-discovery")) {
            // A platform thread that receives datagrams ignores the interrupt.
            Object discovery = read(step, step.getClass().getDeclaredFields()[0].getName());
            ((DatagramSocket) read(discovery, "socket")).close();
        }
    }

    private boolean isIn(String method) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(BackgroundTask.class.getName())
                        && frame.getMethodName().equals(method));
    }

    private boolean isInReplacement() {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(TaskFault.class.getName()));
    }

    /** Also returns if the task has finished its work. */
    private void await(String otherwise, BooleanSupplier condition) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!condition.getAsBoolean() && !task.isClosed()) {
            if (System.nanoTime() - end > 0) {
                String stack = Arrays.stream(thread.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith("io.kvorum."))
                        .map(Object::toString)
                        .collect(Collectors.joining(", "));
                throw new IllegalStateException(
                        "%s; %s; at %s".formatted(otherwise, task.health().describe(), stack));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    static Object read(Object object, String name) throws ReflectiveOperationException {
        return Objects.requireNonNull(field(object, name).get(object));
    }

    private static Field field(Object object, String name) throws NoSuchFieldException {
        Field field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
