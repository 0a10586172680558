package io.kvorum.store;

import io.kvorum.model.task.BackgroundTask;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies a store's listeners of leadership changes, sequentially on a dedicated thread. Thread-safe. */
public final class LeadershipListeners implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeadershipListeners.class);
    private static final int MAX_WAITING = 256;

    /** When the queue is full, the oldest notification is dropped, because only the newest matters. */
    private final BlockingQueue<Runnable> news = new ArrayBlockingQueue<>(MAX_WAITING);

    private final List<Store.LeadershipListener> listeners = new ArrayList<>();
    private final BackgroundTask task;
    private @Nullable Fence fence;

    public LeadershipListeners() {
        task = BackgroundTask.named("leadership-listeners").build(this::tellAll);
        task.start();
    }

    public synchronized void listen(Store.LeadershipListener listener) {
        listeners.add(listener);
        Fence now = fence;
        post(() -> listener.leadership(now));
    }

    /** @param now null while this server is not the leader */
    public synchronized void changed(@Nullable Fence now) {
        fence = now;
        for (Store.LeadershipListener listener : listeners) {
            post(() -> listener.leadership(now));
        }
    }

    /** The current fence, of which listeners may not have been notified yet. */
    public synchronized @Nullable Fence fence() {
        return fence;
    }

    private void post(Runnable one) {
        while (!news.offer(one)) {
            news.poll();
        }
        task.wake();
    }

    private void tellAll() {
        for (Runnable next = news.poll(); next != null && !task.isClosed(); next = news.poll()) {
            tell(next);
        }
    }

    private static void tell(Runnable one) {
        try {
            one.run();
        } catch (RuntimeException e) {
            log.atError().setCause(e).log("a leadership listener failed");
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
