package io.kvorum.server;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.model.OperatorError;
import io.kvorum.server.store.ServerStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The waits of a starting server. Each checks meanwhile that the datastore is still running, which detects that the server was removed
 * from the cluster while it was down. Used by the starting thread.
 *
 * @param stopCheck throws to end a wait
 */
record StartupWaits(ServerStore store, Runnable stopCheck) {
    static final Duration STORE_CHECK = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(StartupWaits.class);
    private static final Duration BOOTSTRAP_LIMIT = Duration.ofMinutes(1);
    private static final Duration KUBELET_LIMIT = Duration.ofMinutes(2);

    private interface Condition {
        boolean holdsWithin(Duration limit) throws InterruptedException;
    }

    /** Has no timeout: if the other servers are down or the disk is full, this server must keep running for the repair. */
    void awaitBootstrap(ApiServer api) throws InterruptedException {
        if (!await(BOOTSTRAP_LIMIT, api::awaitBootstrap)) {
            LOG.atWarn().log("waiting for the datastore to accept writes; see earlier messages for the reason");
            while (!api.awaitBootstrap(STORE_CHECK)) {
                rejectStopped();
            }
        }
    }

    /** Returns early if a datastore migration is pending, because other servers cannot join before the migration. */
    void awaitRunningPods(@Nullable Kubelet kubelet) throws InterruptedException {
        if (kubelet != null
                && !await(KUBELET_LIMIT, limit -> store.isMigrationPending() || kubelet.awaitRunningPods(limit))) {
            LOG.atWarn().addKeyValue("duration", KUBELET_LIMIT).log("the kubelet is not ready to run pods yet");
        }
    }

    /** Returns false on timeout. */
    private boolean await(Duration limit, Condition condition) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.holdsWithin(STORE_CHECK)) {
            rejectStopped();
            if (System.nanoTime() > end) {
                return false;
            }
        }
        return true;
    }

    /** @throws OperatorError if the datastore has stopped or a stop is requested */
    void rejectStopped() {
        store.rejectStopped();
        stopCheck.run();
    }
}
