package io.kvorum.kubelet.node;

import java.time.Duration;
import java.time.Instant;

/**
 * Detects a gap in the node's heartbeats, as after a network partition or a suspend. The control plane may have marked the node
 * unreachable, which only a status update reverts. Thread-safe.
 */
final class HeartbeatGap {
    private Instant heardAt;
    private boolean isOver;

    HeartbeatGap(Instant now) {
        this.heardAt = now;
    }

    /** @param period the normal heartbeat interval */
    synchronized void heard(Instant now, Duration period) {
        isOver |= heardAt.plus(period.multipliedBy(2)).isBefore(now);
        heardAt = now;
    }

    /** Returns true if a gap has ended since the last status update. */
    synchronized boolean isOver() {
        return isOver;
    }

    synchronized void reported() {
        isOver = false;
    }
}
