package io.kvorum.engine.request;

import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.statemachine.IndexCosts;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the heap that clients of the etcd API can fill with keys, revisions and leases. It rejects a request before it is proposed,
 * because members may have different heaps. It raises no alarm, which would also stop the API server's writes. Thread-safe.
 */
public final class IndexLimit {
    private static final Logger LOG = LoggerFactory.getLogger(IndexLimit.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(5);

    private final long limitBytes;
    private final LongSupplier usedBytes;
    private final AtomicLong inFlightBytes = new AtomicLong();
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    public IndexLimit(long limitBytes, LongSupplier usedBytes) {
        this.limitBytes = limitBytes;
        this.usedBytes = usedBytes;
    }

    /** @throws StoreException.Full if the transaction's puts might not fit */
    public <T> T admit(Operation.Txn txn, Supplier<T> write) {
        long bytes = cost(txn);
        return bytes == 0 ? write.get() : reserving(bytes, write);
    }

    /** @throws StoreException.Full if another lease does not fit */
    public <T> T admitLease(Supplier<T> grant) {
        return reserving(IndexCosts.LEASE_BYTES, grant);
    }

    private static long cost(Operation operation) {
        return switch (operation) {
            case Operation.Put put ->
                IndexCosts.CHANGE_BYTES
                        + IndexCosts.of(put.key()) * (put.lease().equals(LeaseId.NONE) ? 1 : 2);
            case Operation.Txn txn -> Math.max(cost(txn.success()), cost(txn.failure()));
            case Operation.Range _, Operation.DeleteRange _ -> 0;
        };
    }

    private static long cost(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            bytes += cost(operation);
        }
        return bytes;
    }

    private <T> T reserving(long bytes, Supplier<T> write) {
        long inFlight = inFlightBytes.addAndGet(bytes);
        try {
            long needed = inFlight + usedBytes.getAsLong();
            if (needed > limitBytes) {
                log();
                throw new StoreException.Full(needed, limitBytes);
            }
            return write.get();
        } finally {
            inFlightBytes.addAndGet(-bytes);
        }
    }

    private void log() {
        long now = System.nanoTime();
        long due = nextLogNanos.get();
        if (now - due >= 0 && nextLogNanos.compareAndSet(due, now + LOG_INTERVAL.toNanos())) {
            LOG.atError()
                    .addKeyValue("bytes", limitBytes)
                    .addKeyValue("remedy", "delete keys and compact, or add memory")
                    .log("the key index has reached its memory limit; rejecting puts through the etcd API");
        }
    }
}
