package io.kvorum.etcdserver.rpc;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Completes a unary gRPC call with its response or error. Thread-safe. */
public final class UnaryCalls {
    /** Longer than an election, and shorter than etcdctl's timeout, so that a lost quorum is reported as such. */
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(3);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private UnaryCalls() {}

    /**
     * Completes the call, and waits for an election unless the client requires a leader.
     *
     * @param work is repeated, so it must have at most one write
     */
    public static <T> void answerAfterElection(StreamObserver<T> caller, Supplier<T> work) {
        long endNanos = System.nanoTime() + ELECTION_WAIT.toNanos();
        answer(caller, () -> {
            while (true) {
                try {
                    return work.get();
                } catch (StoreException.NoQuorum e) {
                    if (Caller.current().requiresLeader() || System.nanoTime() - endNanos > 0) {
                        throw e;
                    }
                    LockSupport.parkNanos(RETRY_PAUSE.toNanos());
                    if (Context.current().isCancelled()) {
                        throw e;
                    }
                }
            }
        });
    }

    public static <T> void answer(StreamObserver<T> caller, Supplier<T> work) {
        outliveCaller(caller);
        T answer;
        try {
            answer = work.get();
        } catch (RuntimeException e) {
            caller.onError(ErrorTranslator.answer(e));
            return;
        }
        caller.onNext(answer);
        caller.onCompleted();
    }

    /**
     * Completes the call, and keeps an error's message but drops its code. etcd does the same, because its locks and elections use an
     * internal client.
     */
    public static <T> void answerAsClient(StreamObserver<T> caller, Supplier<T> work) {
        answer(caller, () -> {
            try {
                return work.get();
            } catch (StoreException e) {
                throw Status.UNKNOWN
                        .withDescription(ErrorTranslator.answer(e).getStatus().getDescription())
                        .asRuntimeException();
            }
        });
    }

    /** Discards a response to a cancelled call instead of throwing. */
    public static void outliveCaller(StreamObserver<?> caller) {
        if (caller instanceof ServerCallStreamObserver<?> call) {
            call.setOnCancelHandler(() -> {});
        }
    }
}
