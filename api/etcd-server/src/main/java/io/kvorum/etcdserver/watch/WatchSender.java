package io.kvorum.etcdserver.watch;

import io.kvorum.engine.watch.WatchUpdate;
import io.kvorum.engine.watch.Watches;
import io.kvorum.model.Revision;
import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends the events of all watches of one stream on one virtual thread. With a thread per watch, a change that thousands watch would
 * delay all other calls. It exits when its watch group closes.
 */
final class WatchSender {
    /** Yields after this many deliveries, so that other calls get CPU time. */
    private static final int DELIVERIES_A_TURN = 64;

    private final Watches<StreamWatch> group;
    private final Collection<StreamWatch> watches;
    private final WatchMessageCache messages;
    private final long noticeNanos;
    private final Listener listener;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private long nextLook;

    /**
     * Callbacks of the sender.
     *
     * @param progressed called when a watch has advanced
     * @param overtaken called when compaction ended a watch
     * @param failed called when all watches fail
     */
    record Listener(
            Runnable progressed, BiConsumer<StreamWatch, Revision> overtaken, Consumer<RuntimeException> failed) {}

    /** @param noticeEvery the interval of progress notifications */
    WatchSender(
            Watches<StreamWatch> group,
            Collection<StreamWatch> watches,
            WatchMessageCache messages,
            Duration noticeEvery,
            Listener listener) {
        this.group = group;
        this.watches = watches;
        this.messages = messages;
        this.noticeNanos = noticeEvery.toNanos();
        this.listener = listener;
    }

    /** Starts the sender's thread. Called for the first watch. Idempotent. */
    void start() {
        if (isStarted.compareAndSet(false, true)) {
            Threads.start("etcd-watch", this::send);
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // virtual threads are not preempted
    private void send() {
        nextLook = System.nanoTime() + noticeNanos;
        try {
            for (int delivered = 1; true; delivered++) {
                deliverNext();
                if (delivered % DELIVERIES_A_TURN == 0) {
                    Thread.yield();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // report any failure, such as a disk error: otherwise the client would assume that nothing changed
            listener.failed().accept(e);
        }
    }

    private void deliverNext() throws InterruptedException {
        Optional<WatchUpdate<StreamWatch>> news = group.next(Duration.ZERO);
        if (news.isEmpty()) {
            messages.clear();
            news = group.next(Duration.ofNanos(Math.max(1, nextLook - System.nanoTime())));
        }
        if (news.isPresent()) {
            switch (news.get()) {
                case WatchUpdate.Happened<StreamWatch>(StreamWatch watch, var batch) -> watch.deliver(batch, messages);
                case WatchUpdate.Overtaken<StreamWatch>(StreamWatch watch, Revision compacted) ->
                    listener.overtaken().accept(watch, compacted);
            }
            listener.progressed().run();
        }
        if (nextLook - System.nanoTime() <= 0) {
            giveNotice();
        }
    }

    private void giveNotice() {
        long soonest = noticeNanos;
        for (StreamWatch watch : watches) {
            if (watch.noticeIn(noticeNanos) <= 0) {
                watch.giveNotice();
            }
            soonest = Math.min(soonest, watch.noticeIn(noticeNanos));
        }
        nextLook = System.nanoTime() + soonest;
    }
}
