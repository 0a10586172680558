package io.kvorum.client.reconcile;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ApiErrors;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Background tasks that reconcile the keys of one work queue. A key that fails is retried with its own backoff and does not fail a task.
 * Thread-safe; start it once.
 */
public final class QueueWorkers<K extends Comparable<K>> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueWorkers.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);
    /** One reconciliation may delete all objects of a namespace, or all files of a volume on an SD card. */
    private static final Duration DEADLINE = Duration.ofMinutes(30);
    /** The controllers' backoff takes ten seconds to reach this count. Most failures, such as a missing ServiceAccount, end sooner. */
    static final int FAILURES_BEFORE_WARNING = 12;

    private final String controller;
    private final WorkQueue<K> queue;
    private final Function<K, Result> reconciler;
    private final List<Worker> workers = new ArrayList<>();
    /** The keys whose failure was logged, until they succeed. Bounded like the queue. */
    private final Set<K> reported = ConcurrentHashMap.newKeySet();

    public QueueWorkers(String controller, int count, WorkQueue<K> queue, Function<K, Result> reconciler) {
        this.controller = controller;
        this.queue = queue;
        this.reconciler = reconciler;
        for (int number = 0; number < count; number++) {
            workers.add(new Worker(controller + "/" + number));
        }
    }

    public void start() {
        workers.forEach(worker -> worker.task.start());
    }

    /** Closes the queue and interrupts the workers, without waiting for them. */
    public void cancel() {
        workers.forEach(worker -> worker.task.cancel());
        queue.close();
    }

    @Override
    public void close() {
        cancel();
        workers.forEach(worker -> worker.task.close());
    }

    private final class Worker {
        private final BackgroundTask task;

        Worker(String subject) {
            task = BackgroundTask.named("controller-worker")
                    .subject(subject)
                    .continuously()
                    .deadline(DEADLINE)
                    .build(this::reconcileNext);
        }

        private void reconcileNext() throws InterruptedException {
            task.progressed(); // an empty queue must not prolong an earlier failure
            Optional<K> key = task.idle(() -> queue.take(POLL_INTERVAL));
            if (key.isPresent()) {
                reconcile(key.get());
            } else if (queue.isClosed()) {
                task.cancel();
            }
        }

        private void reconcile(K key) {
            try {
                succeeded(key, reconciler.apply(key));
            } catch (RuntimeException e) { // top-level handler for one key, which is retried later
                if (!task.isClosed()) {
                    failed(key, e);
                }
            } catch (Error e) {
                queue.addFailed(key);
                throw e;
            } finally {
                queue.done(key);
            }
        }
    }

    private void succeeded(K key, Result result) {
        queue.forgetFailures(key);
        switch (result) {
            case Result.Done _ -> {}
            case Result.Again again -> queue.addAfter(key, again.in());
        }
        if (reported.remove(key)) {
            about(LOG.atInfo(), key).log("reconcile has recovered");
        }
    }

    private void failed(K key, RuntimeException failure) {
        int count = queue.addFailed(key);
        int code = failure instanceof KubernetesClientException rejection ? rejection.getCode() : 0;
        boolean isExpected =
                code == 409 || ApiErrors.isNamespaceTerminating(failure) || ApiErrors.isUnavailable(failure);
        boolean isReported = !isExpected && count >= FAILURES_BEFORE_WARNING && reported.add(key);
        LoggingEventBuilder entry =
                about(isReported ? LOG.atWarn() : LOG.atDebug(), key).addKeyValue("count", count);
        (code >= 400 ? entry.addKeyValue("reason", ApiErrors.message(failure)) : entry.setCause(failure))
                .log("reconcile failed, retrying");
    }

    private LoggingEventBuilder about(LoggingEventBuilder entry, K key) {
        return entry.addKeyValue("controller", controller).addKeyValue("key", key);
    }
}
