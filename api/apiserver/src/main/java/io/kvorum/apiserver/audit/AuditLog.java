package io.kvorum.apiserver.audit;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.audit.EventQueue.Entry;
import io.kvorum.model.task.BackgroundTask;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit events on its own thread, so that a stalled disk delays requests only briefly. Counts and logs the events that
 * the {@link EventQueue} drops. Thread-safe; close it once.
 */
final class AuditLog implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);
    private static final String PLUGIN = "log";
    private static final int MAX_BYTES = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LAST_WRITES = Duration.ofSeconds(3);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    /** The value of {@code audit-log-mode}: whether a request waits for its event to be written. */
    enum Mode {
        /** Waits until the request's events are written or the timeout expires. */
        BLOCKING,
        /** Also waits, and rejects the request if its first event cannot be recorded. */
        BLOCKING_STRICT,
        /** Does not wait. */
        BATCH
    }

    private final OutputStream target;
    private final Mode mode;
    private final Format format;
    private final EventQueue waiting = new EventQueue(MAX_BYTES);
    private final CountDownLatch closed = new CountDownLatch(1);

    private final AtomicLong events = new AtomicLong();
    private final Counter lost;
    private final AtomicLong lastWarningNanos = new AtomicLong(System.nanoTime() - WARNING_INTERVAL.toNanos());
    private final AtomicBoolean isLossReported = new AtomicBoolean();
    private final BackgroundTask task =
            BackgroundTask.named("audit-log").continuously().onPlatformThread().build(this::writeNext);
    /** Set when nothing was written during a whole wait, so that other requests do not wait until the next write. */
    private volatile boolean isStalled;

    AuditLog(OutputStream target, Mode mode, Format format, PrometheusRegistry metrics) {
        this.target = target;
        this.mode = mode;
        this.format = format;
        this.lost = errorCounter(metrics);
        task.start();
    }

    static Counter errorCounter(PrometheusRegistry metrics) {
        return Counter.builder()
                .name("apiserver_audit_error_total")
                .help("Audit events dropped because the disk or the webhook failed or was too slow.")
                .labelNames("plugin")
                .register(metrics);
    }

    Counter errors() {
        return lost;
    }

    /** @throws ApiException 500 in strict mode if the event cannot be recorded */
    void write(Event event, Stage stage) {
        Entry entry = new Entry(event);
        long writtenBefore = events.get();
        for (Entry dropped : waiting.add(entry)) {
            lose("the buffer is full, and the user with the largest share is \"%s\""
                    .formatted(dropped.event().client()));
            dropped.done.countDown();
        }
        try {
            if (mode != Mode.BATCH && !isStalled && !entry.done.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                isStalled = events.get() == writtenBefore;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (mode == Mode.BLOCKING_STRICT && stage == Stage.REQUEST_RECEIVED && !entry.isWritten) {
            throw ApiException.internal("failed to store the audit event");
        }
    }

    private void lose(String why) {
        lost.labelValues(PLUGIN).inc();
        long now = System.nanoTime();
        long before = lastWarningNanos.get();
        if (!isLossReported.get()
                && now - before >= WARNING_INTERVAL.toNanos()
                && lastWarningNanos.compareAndSet(before, now)) {
            isLossReported.set(true);
            log.atError()
                    .addKeyValue("reason", why)
                    .addKeyValue("lost", (long) lost.labelValues(PLUGIN).get())
                    .log("dropping audit events; free space on the audit log's disk or reduce the audit policy");
        }
    }

    private void writeNext() throws InterruptedException {
        task.progressed(); // an empty queue must not prolong an earlier failure
        Optional<Entry> next = task.idle(waiting::take);
        if (next.isPresent()) {
            write(next.get());
            return;
        }
        try {
            target.close();
        } catch (IOException e) {
            lose(e.toString());
        } finally {
            task.cancel();
            closed.countDown();
        }
    }

    private void write(Entry entry) {
        try {
            byte[] line = format.line(entry.event().complete());
            target.write(line, 0, line.length);
            entry.isWritten = true;
            events.incrementAndGet();
            isStalled = false;
            if (waiting.isEmpty() && isLossReported.compareAndSet(true, false)) {
                log.atInfo()
                        .addKeyValue("count", (long) lost.labelValues(PLUGIN).get())
                        .log("no longer dropping audit events");
            }
        } catch (IOException | RuntimeException e) {
            lose(e.toString());
        } finally {
            entry.done.countDown();
        }
    }

    long writtenEvents() {
        return events.get();
    }

    /** Flushes queued events, with a timeout. */
    @Override
    public void close() {
        waiting.close();
        try {
            if (!task.isClosed() && !closed.await(LAST_WRITES.toMillis(), TimeUnit.MILLISECONDS)) {
                task.cancel();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
