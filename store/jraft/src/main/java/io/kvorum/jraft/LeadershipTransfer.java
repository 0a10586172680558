package io.kvorum.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.LogUnavailable;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership to any other voter. Does nothing on a follower. Thread-safe. */
final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(5);

    private final Node node;
    private final ScheduledExecutorService timers;
    private final AtomicBoolean isRequested = new AtomicBoolean();

    LeadershipTransfer(Node node, ScheduledExecutorService timers) {
        this.node = node;
        this.timers = timers;
    }

    /** Requests a transfer without blocking, unless one was requested in the last few seconds. */
    void request() {
        if (node.isLeader(false) && isRequested.compareAndSet(false, true)) {
            Threads.start("leadership-transfer", () -> {
                try {
                    var _ = node.transferLeadershipTo(PeerId.ANY_PEER);
                } finally {
                    timers.schedule(() -> isRequested.set(false), REQUEST_INTERVAL.toSeconds(), TimeUnit.SECONDS);
                }
            });
        }
    }

    /** Transfers leadership and waits briefly for the new leader. */
    void run(BooleanSupplier isLedByAnother) {
        if (!node.isLeader(false) || !node.transferLeadershipTo(PeerId.ANY_PEER).isOk()) {
            return;
        }
        var deadline = Deadline.in(TIMEOUT);
        try {
            while (!isLedByAnother.getAsBoolean()) {
                deadline.pause("transfer leadership");
            }
        } catch (LogUnavailable e) {
            LOG.atInfo()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to transfer leadership; the other members will elect a leader");
        }
    }
}
