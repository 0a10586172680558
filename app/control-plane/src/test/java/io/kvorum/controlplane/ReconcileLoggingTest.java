package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.reconcile.QueueWorkers;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.reconcile.WorkQueue;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ReconcileLoggingTest {
    @Test
    void aFailingKeyIsLoggedOnceAndItsRecoveryOnce() throws InterruptedException {
        assertThat(messagesAfterManyFailures(403))
                .containsExactly("reconcile failed, retrying", "reconcile has recovered");
    }

    @Test
    void anUnavailableApiIsNotLoggedPerKey() throws InterruptedException {
        assertThat(messagesAfterManyFailures(503)).isEmpty();
    }

    private static List<String> messagesAfterManyFailures(int code) throws InterruptedException {
        var logger = (Logger) LoggerFactory.getLogger(QueueWorkers.class);
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        var queue = new WorkQueue<String>(new Backoff(Duration.ZERO, Duration.ZERO));
        var attempts = new CountDownLatch(100);
        try (var workers = new QueueWorkers<>("test", 1, queue, _ -> {
            attempts.countDown();
            if (attempts.getCount() > 0) {
                throw new KubernetesClientException("rejected", code, null);
            }
            return Result.done();
        })) {
            workers.start();
            queue.add("a");
            assertThat(attempts.await(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        return lines.list.stream().map(ILoggingEvent::getMessage).toList();
    }
}
