package io.kvorum.registry.quota;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.storage.StoreFailures;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the status of ResourceQuotas current. Recalculates a namespace soon after a local write reduces usage, and all namespaces
 * periodically. Thread-safe; start and close it once.
 */
public final class QuotaReconciler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuotaReconciler.class);
    private static final Duration ALL_EVERY = Duration.ofMinutes(5);
    /** The batching delay, so that many simultaneous pod deletions cause one recalculation. */
    private static final Duration TOGETHER = Duration.ofMillis(200);

    private final ResourceQuotas quotas;
    private final Set<String> outdated = ConcurrentHashMap.newKeySet();
    private long allDueNanos = System.nanoTime() + ALL_EVERY.toNanos();
    private final BackgroundTask task = BackgroundTask.named("resource-quotas")
            .every(this::untilAllDue)
            .expecting(ApiException.class)
            .build(this::recountOutdated);

    public QuotaReconciler(ResourceQuotas quotas) {
        this.quotas = quotas;
    }

    public void start() {
        task.start();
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
            task.wake();
        }
    }

    @Override
    public void close() {
        task.cancel();
    }

    private Duration untilAllDue() {
        return Duration.ofNanos(allDueNanos - System.nanoTime());
    }

    private void recountOutdated() throws InterruptedException {
        if (!outdated.isEmpty()) {
            Thread.sleep(TOGETHER);
        }
        if (!untilAllDue().isPositive()) {
            outdated.addAll(StoreFailures.translated(quotas::namespaces));
            allDueNanos = System.nanoTime() + ALL_EVERY.toNanos();
        }
        for (String namespace : Set.copyOf(outdated)) {
            if (task.isClosed()) {
                return;
            }
            outdated.remove(namespace);
            recount(namespace);
            task.progressed();
        }
    }

    /** A namespace that fails is recalculated with all others, at the next interval. */
    private void recount(String namespace) {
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
