package io.kvorum.bench.load;

import io.grpc.stub.StreamObserver;

/** A load client with at most one request in flight. Not thread-safe. */
@FunctionalInterface
public interface LoadClient {
    /** Sends a request. The callback is called exactly once, on any thread. */
    void call(Ending ending);

    /** Receives the outcome of a request. */
    interface Ending {
        void succeeded();

        void failed(Throwable reason);
    }

    /** Observes the single response to a request. */
    final class Reply<T> implements StreamObserver<T> {
        private final Ending ending;

        Reply(Ending ending) {
            this.ending = ending;
        }

        @Override
        public void onNext(T answer) {
            // The load ignores the response.
        }

        @Override
        public void onError(Throwable reason) {
            ending.failed(reason);
        }

        @Override
        public void onCompleted() {
            ending.succeeded();
        }
    }
}
