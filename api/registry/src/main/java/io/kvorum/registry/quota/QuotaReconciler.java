package io.kvorum.registry.quota;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.storage.StoreFailures;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the status of ResourceQuotas current. Recalculates a namespace soon after a local write reduces usage, and all namespaces
 * periodically. Runs on one virtual thread. Thread-safe; start and close it once.
 */
public final class QuotaReconciler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuotaReconciler.class);
    private static final Duration ALL_EVERY = Duration.ofMinutes(5);
    /** The batching delay, so that many simultaneous pod deletions cause one recalculation. */
    private static final Duration TOGETHER = Duration.ofMillis(200);

    private final ResourceQuotas quotas;
    private final Set<String> outdated = ConcurrentHashMap.newKeySet();
    private final Semaphore news = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = Thread.ofVirtual().name("resource-quotas").unstarted(this::run);

    public QuotaReconciler(ResourceQuotas quotas) {
        this.quotas = quotas;
    }

    public void start() {
        thread.start();
    }

    public void created(ObjectPath path) {
        if (path.type().id().equals(ResourceQuotas.QUOTAS)) {
            add(path.namespace());
        }
    }

    public void changed(ObjectPath path, ObjectNode next, ObjectNode old) {
        if (quotas.isCountedAgain(path, next, old)) {
            add(path.namespace());
        }
    }

    public void removed(ObjectPath path) {
        if (quotas.isCounted(path)) {
            add(path.namespace());
        }
    }

    private void add(String namespace) {
        if (outdated.add(namespace)) {
            news.release();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
    }

    private void run() {
        try {
            while (closed.getCount() > 0) {
                boolean hasNews = news.tryAcquire(ALL_EVERY.toMillis(), TimeUnit.MILLISECONDS);
                if (!hasNews) {
                    recount(Set.copyOf(quotas.namespaces()));
                } else if (!closed.await(TOGETHER.toMillis(), TimeUnit.MILLISECONDS)) {
                    news.drainPermits();
                    Set<String> chosen = Set.copyOf(outdated);
                    outdated.removeAll(chosen);
                    recount(chosen);
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void recount(Set<String> namespaces) {
        for (String namespace : namespaces) {
            try {
                StoreFailures.translated(() -> {
                    quotas.recount(namespace);
                    return namespace;
                });
            } catch (ApiException e) {
                log.atDebug()
                        .addKeyValue("namespace", namespace)
                        .addKeyValue("reason", e.getMessage())
                        .log("postponing the recalculation of resource quota usage");
            } catch (RuntimeException e) {
                log.atWarn()
                        .setCause(e)
                        .addKeyValue("namespace", namespace)
                        .log("failed to recalculate resource quota usage");
            }
        }
    }
}
