package io.kvorum.notifications;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers one receiver's queue, a backlog as one digest, and repeats heartbeats and alerts, while this server is the sender. Not thread-safe. */
final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);
    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(60);
    private static final int FAILURES_BEFORE_HANDOVER = 5;

    private final Receiver receiver;
    private final Coordinator coordinator;
    private final Transport transport;
    private final Supplier<Duration> uptime;
    private Duration nextRepeat = Duration.ZERO;
    private int failures;
    private boolean isBacklog;
    private @Nullable DeliveryFailed lastFailure;

    /** Sends one notification; see {@link ReceiverClient#send}. */
    interface Transport {
        void send(Notification notification, boolean isBacklog);
    }

    Delivery(Receiver receiver, Coordinator coordinator, Transport transport, Supplier<Duration> uptime) {
        this.receiver = receiver;
        this.coordinator = coordinator;
        this.transport = transport;
        this.uptime = uptime;
    }

    /**
     * Sends the next notification that is due.
     *
     * @return true if it removed one from the queue
     * @throws DeliveryFailed if the caller must retry
     */
    boolean deliverNext() {
        if (!coordinator.isSender(receiver)) {
            failures = 0;
            // After a handover, the failure stays visible until another server has delivered the queue.
            if (lastFailure != null && !coordinator.pending(receiver).isEmpty()) {
                throw lastFailure;
            }
            lastFailure = null;
            return false;
        }
        List<Notification> pending = coordinator.pending(receiver);
        if (pending.isEmpty()) {
            isBacklog = false;
            repeat();
            return false;
        }
        if (pending.size() > 1
                && receiver.format() != Format.HEARTBEAT
                && receiver.format() != Format.ALERTMANAGER
                && sendDigest(pending)) {
            pending.forEach(notification -> coordinator.finish(receiver, notification));
            return true;
        }
        if (receiver.format() != Format.HEARTBEAT) {
            sendQueued(pending.getFirst(), pending.size() > 1);
        }
        coordinator.finish(receiver, pending.getFirst());
        return true;
    }

    /** Returns false if the receiver rejects the content, which may be that of one notification. */
    private boolean sendDigest(List<Notification> backlog) {
        try {
            sendQueued(Notification.digestOf(backlog), false);
            return true;
        } catch (DeliveryFailed e) {
            if (!e.isContentRejected()) {
                throw e;
            }
            return false;
        }
    }

    private void sendQueued(Notification notification, boolean hasSuccessor) {
        try {
            send(notification);
            LOG.atInfo()
                    .addKeyValue("webhook", receiver)
                    .addKeyValue("status", notification.health())
                    .log("sent a notification");
        } catch (DeliveryFailed e) {
            if (!e.isContentRejected() || !hasSuccessor) {
                throw e;
            }
            LOG.atWarn()
                    .addKeyValue("webhook", receiver)
                    .addKeyValue("reason", e.getMessage())
                    .log("dropped a notification that the receiver rejects");
        }
        isBacklog = hasSuccessor;
    }

    /** A starting server sends no heartbeat, so that one that keeps crashing does not appear to be alive. */
    private void repeat() {
        boolean isRepeated = receiver.format() == Format.ALERTMANAGER
                || (receiver.format() == Format.HEARTBEAT && !coordinator.isStarting());
        Duration now = uptime.get();
        if (isRepeated && now.compareTo(nextRepeat) >= 0) {
            send(coordinator.current(receiver, Notification.Event.HEARTBEAT));
            nextRepeat = now.plus(REPEAT_INTERVAL);
        }
    }

    private void send(Notification notification) {
        try {
            transport.send(notification, isBacklog);
            failures = 0;
            lastFailure = null;
            coordinator.setFailing(receiver, false);
        } catch (DeliveryFailed e) {
            lastFailure = e;
            if (++failures >= FAILURES_BEFORE_HANDOVER) {
                coordinator.setFailing(receiver, true);
            }
            throw e;
        }
    }
}
