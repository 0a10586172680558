package io.kvorum.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.model.LazyTimer;
import io.kvorum.raft.LogUnavailable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Gets the read index from the leader: an index that covers all previously acknowledged entries. Thread-safe. */
final class ReadBarriers {
    private final LazyTimer timer = new LazyTimer();
    private final Node node;
    private final LongSupplier applied;
    private final BooleanSupplier isRemoved;
    private final Function<String, LogUnavailable> noQuorum;

    /** @param noQuorum creates the exception from JRaft's last error */
    ReadBarriers(
            Node node, LongSupplier applied, BooleanSupplier isRemoved, Function<String, LogUnavailable> noQuorum) {
        this.node = node;
        this.applied = applied;
        this.isRemoved = isRemoved;
        this.noQuorum = noQuorum;
    }

    /** Returns the read index. Retries until the deadline during an election or before a new leader's first entry is committed. */
    long await(Deadline deadline) {
        while (true) {
            if (isRemoved.getAsBoolean()) {
                throw noQuorum.apply("removed");
            }
            var closure = new BarrierClosure();
            askHowFar(closure);
            try {
                Barrier barrier = timer.await(closure.ended, deadline.remaining());
                if (barrier.status().isOk()) {
                    // JRaft has applied up to the barrier; any entries after the state machine's last one are internal
                    return Math.min(barrier.index(), applied.getAsLong());
                }
                if (deadline.isOver()) {
                    throw noQuorum.apply(barrier.status().getErrorMsg());
                }
                deadline.pause("get the read index: " + barrier.status().getErrorMsg());
            } catch (TimeoutException _) {
                throw noQuorum.apply("no response in time");
            } catch (InterruptedException e) {
                throw deadline.interrupted("get the read index", e);
            } catch (ExecutionException e) {
                throw new LogUnavailable("could not get the read index", e);
            }
        }
    }

    private void askHowFar(BarrierClosure closure) {
        try {
            node.readIndex(new byte[0], closure);
        } catch (IllegalStateException e) {
            throw noQuorum.apply(String.valueOf(e.getMessage())); // the JRaft node is stopping
        }
    }

    private record Barrier(Status status, long index) {}

    /** A read index callback. JRaft may call it twice; only the first call has an effect. */
    private static final class BarrierClosure extends ReadIndexClosure {
        private final CompletableFuture<Barrier> ended = new CompletableFuture<>();

        BarrierClosure() {
            super(-1); // no timer of JRaft's: the caller has a deadline
        }

        @Override
        public void run(Status status, long index, byte @Nullable [] context) {
            ended.complete(new Barrier(status, index));
        }
    }
}
