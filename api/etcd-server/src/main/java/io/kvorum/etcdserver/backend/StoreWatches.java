package io.kvorum.etcdserver.backend;

import io.kvorum.engine.watch.OpenWatch;
import io.kvorum.engine.watch.WatchUpdate;
import io.kvorum.engine.watch.Watches;
import io.kvorum.model.task.Threads;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Watches on any store, each read by its own virtual thread. */
public final class StoreWatches<T> implements Watches<T> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    /**
     * The queue limit, small because an update may hold megabytes. When the queue is full, readers block and unread events stay in the
     * store.
     */
    private static final int MAX_WAITING = 2;

    private final Store store;
    private final BlockingQueue<Supplier<WatchUpdate<T>>> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final Set<Reader> readers = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    public StoreWatches(Store store) {
        this.store = store;
    }

    /** One watch. */
    private final class Reader implements OpenWatch {
        private final T reader;
        private final WatchStream stream;
        private volatile boolean isOver;

        private Reader(T reader, WatchStream stream) {
            this.reader = reader;
            this.stream = stream;
        }

        private void read() {
            try {
                while (!isOver) {
                    var batch = stream.next(POLL_INTERVAL);
                    if (batch.isPresent()) {
                        handOver(() -> new WatchUpdate.Happened<>(reader, batch.get()));
                    }
                }
            } catch (StoreException.Compacted e) {
                handOver(() -> new WatchUpdate.Overtaken<>(reader, e.compacted()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                handOver(() -> {
                    throw e;
                });
            }
        }

        private void handOver(Supplier<WatchUpdate<T>> news) {
            try {
                boolean isTaken = false;
                while (!isTaken && !isOver) {
                    isTaken = waiting.offer(news, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void requestProgress() {
            stream.requestProgress();
        }

        @Override
        public void close() {
            isOver = true;
            readers.remove(this);
            stream.close();
        }
    }

    @Override
    public OpenWatch open(WatchRequest request, T reader) {
        var opened = new Reader(reader, store.watch(request));
        readers.add(opened);
        if (isClosed) {
            opened.close();
            throw closed();
        }
        Threads.start("etcd-store-watch", opened::read);
        return opened;
    }

    private static StoreException closed() {
        return new StoreException.Stopped("the watches are closed");
    }

    @Override
    public Optional<WatchUpdate<T>> next(Duration timeout) throws InterruptedException {
        Supplier<WatchUpdate<T>> next = isClosed ? null : waiting.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (isClosed) {
            throw closed();
        }
        return Optional.ofNullable(next).map(Supplier::get);
    }

    @Override
    public void close() {
        isClosed = true;
        readers.forEach(Reader::close);
        // wakes the reader; a full queue has already woken it
        boolean ignored = waiting.offer(() -> {
            throw closed();
        });
    }
}
