package io.kvorum.apiserver.memory;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.http.ClientRequest;
import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.LimitLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The heap that all large requests in flight may use together. A request gets at most half of it, and a client with several requests
 * leaves as much free as it holds. If a client's only request does not fit, it aborts slow requests of larger holders. Thread-safe.
 */
public final class RequestMemory {
    /** A request is slow if it waits for its client after it has held memory for this long. */
    private static final long SLOW_NANOS = Duration.ofMillis(500).toNanos();

    private final long totalBytes;
    private final long freeBytes;
    private final Duration maxWait;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();
    private final Map<ClientKey, Long> byClient = new HashMap<>();
    private final Set<Reservation> holders = new LinkedHashSet<>();
    private final LimitLog limitLog = new LimitLog("memory for large requests");
    private final AtomicLong usedBytes = new AtomicLong();

    /** @param freeBytes reservations up to this size are not counted, because API Priority and Fairness limits the number of requests */
    RequestMemory(long totalBytes, long freeBytes, Duration maxWait) {
        this.freeBytes = freeBytes;
        this.totalBytes = totalBytes;
        this.maxWait = maxWait;
    }

    /** @param request null for an in-process call, which is never aborted */
    Reservation open(ClientKey client, @Nullable ClientRequest request) {
        return new Reservation(client, request);
    }

    long usedBytes() {
        return usedBytes.get();
    }

    /** The share of one request. Used by one thread. */
    public final class Reservation implements AutoCloseable {
        private final ClientKey client;
        private final @Nullable ClientRequest request;
        /** Written under the lock, also by the thread that aborts the request. */
        private volatile long heldBytes;

        private long heldSinceNanos;

        private Reservation(ClientKey client, @Nullable ClientRequest request) {
            this.client = client;
            this.request = request;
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
            long wanted = Math.min(bytes, totalBytes / 2);
            if (bytes <= freeBytes || wanted <= heldBytes) {
                return true;
            }
            long deadline = System.nanoTime() + wait.toNanos();
            List<Reservation> evicted = new ArrayList<>();
            boolean hasGrown;
            do {
                hasGrown = growOrWait(wanted, Math.min(SLOW_NANOS, deadline - System.nanoTime()), evicted);
                evicted.forEach(Reservation::abort);
                evicted.clear();
            } while (!hasGrown
                    && deadline - System.nanoTime() > 0
                    && !Thread.currentThread().isInterrupted());
            if (!hasGrown && wait.equals(maxWait)) {
                limitLog.reachedBy(client);
            }
            return hasGrown;
        }

        /** Takes the memory of evicted requests immediately, because their clients' queued requests would otherwise get it. */
        private boolean growOrWait(long wanted, long waitNanos, List<Reservation> evicted) {
            lock.lock();
            try {
                long nanos = waitNanos;
                while (!fits(wanted)) {
                    Optional<Reservation> victim = hasSiblings() ? Optional.empty() : victimFor(wanted);
                    if (victim.isPresent()) {
                        victim.get().close();
                        evicted.add(victim.get());
                    } else if (nanos <= 0 || !evicted.isEmpty()) {
                        return false;
                    } else {
                        nanos = released.awaitNanos(nanos);
                    }
                }
                resize(wanted);
                return true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } finally {
                lock.unlock();
            }
        }

        private boolean fits(long wanted) {
            long more = wanted - heldBytes;
            long left = totalBytes - usedBytes.get() - more;
            return left >= (hasSiblings() ? clientBytes() + more : 0);
        }

        /** A client's only request yields only to a smaller one, so that clients on slow links do not abort each other in turn. */
        private Optional<Reservation> victimFor(long wanted) {
            return holders.stream()
                    .filter(other -> other.isSlow() && (other.hasSiblings() || other.heldBytes > wanted))
                    .max(Comparator.comparingLong(Reservation::clientBytes));
        }

        private boolean isSlow() {
            return request != null && request.isWaitingForClient() && System.nanoTime() - heldSinceNanos >= SLOW_NANOS;
        }

        /** Returns true if other requests of the same client hold memory. */
        private boolean hasSiblings() {
            return clientBytes() > heldBytes;
        }

        private long clientBytes() {
            return byClient.getOrDefault(client, 0L);
        }

        private void abort() {
            limitLog.reachedBy(client);
            Objects.requireNonNull(request).abort();
        }

        private void resize(long bytes) {
            long more = bytes - heldBytes;
            long ofClient = clientBytes() + more;
            heldBytes = bytes;
            usedBytes.addAndGet(more);
            byClient.compute(client, (_, _) -> ofClient == 0 ? null : ofClient);
            if (bytes == 0) {
                holders.remove(this);
            } else if (holders.add(this)) {
                heldSinceNanos = System.nanoTime();
            }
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
                resize(0);
                released.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
