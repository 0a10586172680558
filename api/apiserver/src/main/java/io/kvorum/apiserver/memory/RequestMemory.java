package io.kvorum.apiserver.memory;

import io.kvorum.apimachinery.status.ApiException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The heap that all large requests in flight may use together. One user gets at most half of it, so that slow clients of one tenant do
 * not block the others. Thread-safe.
 */
public final class RequestMemory {
    private final long totalBytes;
    private final long freeBytes;
    private final Duration maxWait;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();
    private final Map<String, Long> byUser = new HashMap<>();
    private final AtomicLong usedBytes = new AtomicLong();

    /** @param freeBytes reservations up to this size are not counted, because API Priority and Fairness limits the number of requests */
    RequestMemory(long totalBytes, long freeBytes, Duration maxWait) {
        this.freeBytes = freeBytes;
        this.totalBytes = totalBytes;
        this.maxWait = maxWait;
    }

    Reservation open(String user) {
        return new Reservation(user);
    }

    long usedBytes() {
        return usedBytes.get();
    }

    /** The share of one request. Used by one thread. */
    public final class Reservation implements AutoCloseable {
        private final String user;
        private long heldBytes;

        private Reservation(String user) {
            this.user = user;
        }

        /**
         * Grows the reservation to this size. Call it before the memory is allocated.
         *
         * @throws ApiException 429 if the memory does not become available in time
         */
        public void await(long bytes) {
            if (!grow(bytes, maxWait)) {
                throw exhausted();
            }
        }

        /**
         * Grows the reservation to this size after the memory has been allocated. Waits only if the reservation already covers at least
         * a quarter of the size, because waiting requests must not hold much more memory than they have reserved.
         *
         * @throws ApiException 429 if the memory is not available
         */
        public void require(long bytes) {
            if (!grow(bytes, heldBytes * 4 >= bytes ? maxWait : Duration.ZERO)) {
                throw exhausted();
            }
        }

        /**
         * Grows the reservation like {@link #require}, but never waits and returns false if the memory is not available. The caller can
         * then discard what it has allocated and call {@link #await}.
         */
        public boolean tryGrow(long bytes) {
            return grow(bytes, Duration.ZERO);
        }

        private boolean grow(long bytes, Duration wait) {
            long more = Math.min(bytes, totalBytes / 2) - heldBytes;
            if (bytes <= freeBytes || more <= 0) {
                return true;
            }
            lock.lock();
            try {
                long nanos = wait.toNanos();
                while (usedBytes.get() + more > totalBytes || byUser.getOrDefault(user, 0L) + more > totalBytes / 2) {
                    if (nanos <= 0) {
                        return false;
                    }
                    nanos = released.awaitNanos(nanos);
                }
                add(more);
                return true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } finally {
                lock.unlock();
            }
        }

        private void add(long bytes) {
            heldBytes += bytes;
            usedBytes.addAndGet(bytes);
            byUser.merge(user, bytes, (before, added) -> before + added == 0 ? null : before + added);
        }

        public static ApiException exhausted() {
            return ApiException.tooManyRequests("Too many large requests are in flight, please try again later.", 1);
        }

        /** Releases everything. The reservation can grow again afterwards. */
        @Override
        public void close() {
            if (heldBytes == 0) {
                return;
            }
            lock.lock();
            try {
                add(-heldBytes);
                released.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
