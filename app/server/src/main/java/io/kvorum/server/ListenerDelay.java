package io.kvorum.server;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.server.store.ServerStore;
import java.time.Duration;

/**
 * Delays a starting server's listener until it can authorize requests, because the handshakes of many returning agents would take the CPU
 * from the loading that their requests wait for.
 */
final class ListenerDelay {
    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    private ListenerDelay() {}

    /**
     * Returns at once without a leader, because the other servers may need this server's port to form a quorum.
     *
     * @param stopCheck throws if the server is being stopped
     */
    static void await(ApiServer api, ServerStore store, Runnable stopCheck) throws InterruptedException {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!api.canAuthorize() && store.store().leaderlessSince().isEmpty() && System.nanoTime() - end < 0) {
            stopCheck.run();
            Thread.sleep(CHECK_INTERVAL);
        }
    }
}
