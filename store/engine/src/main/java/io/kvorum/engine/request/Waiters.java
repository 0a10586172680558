package io.kvorum.engine.request;

import io.kvorum.engine.entry.Entry;
import io.kvorum.model.Bytes;
import io.kvorum.model.LazyTimer;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.Proposal.Rejection;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The requests of this member that wait for their entries. Bounded: when full, new requests are rejected as busy. Thread-safe. */
public final class Waiters {
    private final Map<Long, Waiter> waiting = new ConcurrentHashMap<>();
    private final long run = UUID.randomUUID().getMostSignificantBits();
    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final LazyTimer timer = new LazyTimer();
    private final int maxWaiting;
    private final long maxBytes;
    private final Duration timeout;

    /** @param timeout the timeout of each waiter */
    public Waiters(int maxWaiting, long maxBytes, Duration timeout) {
        this.timeout = timeout;
        this.maxWaiting = maxWaiting;
        this.maxBytes = maxBytes;
    }

    public int count() {
        return count.get();
    }

    public Entry.Id nextId() {
        return new Entry.Id(run, lastNumber.incrementAndGet());
    }

    /** @throws StoreException.Busy if too many requests are in flight */
    public Waiter enter(Entry.Id id, Bytes entry, boolean canWait) {
        Waiter waiter = new Waiter(id.number(), entry, canWait);
        int countNow = count.incrementAndGet();
        long bytesNow = bytes.addAndGet(entry.length());
        if (countNow > maxWaiting || bytesNow > maxBytes) {
            giveBack(entry);
            throw new StoreException.Busy();
        }
        waiting.put(id.number(), waiter);
        return waiter;
    }

    private void giveBack(Bytes entry) {
        count.decrementAndGet();
        bytes.addAndGet(-entry.length());
    }

    public boolean isAwaited(Entry.Id id) {
        return id.run() == run && waiting.containsKey(id.number());
    }

    public void answer(Entry.Id id, ProposalResult result) {
        if (id.run() == run) {
            Waiter waiter = waiting.get(id.number());
            if (waiter != null) {
                waiter.result.complete(result);
            }
        }
    }

    public void loseAll(String reason) {
        waiting.values().forEach(waiter -> waiter.result.complete(new ProposalResult.Lost(reason)));
    }

    /** One waiting request and its entry. */
    public final class Waiter implements Proposal, AutoCloseable {
        private final long number;
        private final Bytes entry;
        private final boolean canWait;
        private final CompletableFuture<ProposalResult> result = new CompletableFuture<>();

        private Waiter(long number, Bytes entry, boolean canWait) {
            this.number = number;
            this.entry = entry;
            this.canWait = canWait;
        }

        @Override
        public boolean canWait() {
            return canWait;
        }

        @Override
        public Bytes entry() {
            return entry;
        }

        @Override
        public void rejected(Rejection rejection) {
            result.complete(new ProposalResult.Rejected(rejection));
        }

        /** Waits for the result, and returns empty on timeout. */
        Optional<ProposalResult> await() throws InterruptedException {
            try {
                return Optional.of(timer.await(result, timeout));
            } catch (TimeoutException e) {
                return Optional.empty();
            } catch (ExecutionException e) {
                throw new IllegalStateException("a result future must not complete exceptionally", e);
            }
        }

        @Override
        public void close() {
            if (waiting.remove(number) != null) {
                giveBack(entry);
            }
        }
    }
}
