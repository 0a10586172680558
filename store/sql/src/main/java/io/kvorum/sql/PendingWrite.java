package io.kvorum.sql;

import io.kvorum.model.Key;
import io.kvorum.store.StoreException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** One client's pending write. The writing thread runs it, and the thread that syncs the disk completes it. */
final class PendingWrite<T> {
    private final BatchTransaction.Work<T> work;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private @Nullable T result;
    private @Nullable StoreException rejection;

    PendingWrite(BatchTransaction.Work<T> work) {
        this.work = work;
    }

    /** @throws TimeoutException on timeout; the write is then abandoned, but may already be in progress */
    T await(Duration timeout) throws TimeoutException {
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            answer.cancel(false);
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.OutcomeUnknown("interrupted while waiting");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StoreException rejected ? rejected : new IllegalStateException(e.getCause());
        }
    }

    /** Returns true if the caller has already received an error, so the write must not run. */
    boolean isGivenUp() {
        return answer.isDone();
    }

    /** See {@link BatchTransaction.Work#keys}. */
    List<Key> keys() {
        return work.keys();
    }

    void run(BatchTransaction turn) throws SQLException {
        result = null;
        rejection = null;
        try {
            result = work.in(turn);
        } catch (StoreException e) {
            rejection = e;
        }
    }

    /** Completes the write with the result of {@link #run}, once it is durable. */
    void tell() {
        if (rejection != null) {
            answer.completeExceptionally(rejection);
        } else {
            answer.complete(result);
        }
    }

    void fail(StoreException reason) {
        answer.completeExceptionally(reason);
    }
}
