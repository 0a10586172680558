package io.kvorum.etcdserver.rpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvorum.store.StoreException;
import java.util.function.Supplier;

/** Completes a unary gRPC call with its response or error. Thread-safe. */
public final class UnaryCalls {
    private UnaryCalls() {}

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
