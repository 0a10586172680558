package io.kvorum.status.web;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The result of a query that all viewers share. The query runs only on demand, on its own thread, and never twice at once. After each run
 * it pauses in proportion to the time that it took, which bounds its CPU use on any cluster. Thread-safe.
 */
final class SharedResult {
    private static final Logger LOG = LoggerFactory.getLogger(SharedResult.class);
    private static final Duration MIN_PAUSE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Computes the result, which is not modified afterwards. */
    interface Query {
        JsonNode run() throws IOException;
    }

    private final Query query;
    private final int pauseFactor;
    private final LongSupplier nanoTime;
    private @Nullable Thread runner;
    private CountDownLatch finished = new CountDownLatch(0);
    private long startedNanos;
    private long dueNanos;
    private JsonNode result = JsonMapper.shared().createObjectNode().put("pending", true);

    /** @param pauseFactor the ratio of the pause to the duration of the run before it */
    SharedResult(Query query, int pauseFactor, LongSupplier nanoTime) {
        this.query = query;
        this.pauseFactor = pauseFactor;
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    /** Starts the query if it is due, and interrupts a run that has timed out. */
    synchronized void refresh() {
        long now = nanoTime.getAsLong();
        if (runner == null && now - dueNanos >= 0) {
            startedNanos = now;
            finished = new CountDownLatch(1);
            runner = Threads.start("status-page-query", this::run);
        } else if (runner != null && now - startedNanos > TIMEOUT.toNanos()) {
            runner.interrupt();
        }
    }

    /** Waits for a running query and returns the latest result: {@code pending} before the first, and {@code error} after a failure. */
    JsonNode await(Duration limit) throws InterruptedException {
        var _ = finished().await(limit.toNanos(), TimeUnit.NANOSECONDS);
        synchronized (this) {
            return result;
        }
    }

    synchronized void cancel() {
        if (runner != null) {
            runner.interrupt();
        }
    }

    private synchronized CountDownLatch finished() {
        return finished;
    }

    private void run() {
        JsonNode outcome = JsonMapper.shared().createObjectNode().put("error", true);
        try {
            outcome = query.run();
        } catch (IOException | RuntimeException e) {
            (hasFailed() ? LOG.atDebug() : LOG.atWarn())
                    .addKeyValue("reason", e.toString())
                    .log("failed to collect data for the status page");
        } finally {
            finish(outcome);
        }
    }

    private synchronized boolean hasFailed() {
        return result.has("error");
    }

    private synchronized void finish(JsonNode outcome) {
        long now = nanoTime.getAsLong();
        result = outcome;
        dueNanos = now + Math.max(MIN_PAUSE.toNanos(), (now - startedNanos) * pauseFactor);
        runner = null;
        finished.countDown();
    }
}
