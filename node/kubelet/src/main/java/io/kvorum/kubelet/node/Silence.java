package io.kvorum.kubelet.node;

import java.time.Duration;
import java.time.Instant;

/**
 * Notices that the cluster has not heard of this node for a while, as behind a cut cable or while the machine slept: it may have marked
 * the node as lost, which only a new report takes back. Any thread.
 */
final class Silence {
    private Instant heardAt;
    private boolean isOver;

    Silence(Instant now) {
        this.heardAt = now;
    }

    /** @param period in which the cluster hears of the node as a rule */
    synchronized void heard(Instant now, Duration period) {
        isOver |= heardAt.plus(period.multipliedBy(2)).isBefore(now);
        heardAt = now;
    }

    /** Whether one has ended since the last report. */
    synchronized boolean isOver() {
        return isOver;
    }

    synchronized void reported() {
        isOver = false;
    }
}
