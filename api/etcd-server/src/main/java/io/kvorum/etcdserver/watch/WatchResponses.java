package io.kvorum.etcdserver.watch;

import io.etcd.jetcd.api.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Sends the responses of a watch stream. Events block the sender's thread until the client is ready; replies to the client's requests do
 * not, because there is only one per request. Thread-safe.
 */
final class WatchResponses {
    private static final long POLL_MILLIS = 5000;

    private final ServerCallStreamObserver<WatchResponse> caller;
    private final WatchMetrics metrics;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ready = lock.newCondition();
    private boolean isOver;

    WatchResponses(ServerCallStreamObserver<WatchResponse> caller, WatchMetrics metrics) {
        this.caller = caller;
        this.metrics = metrics;
        caller.setOnReadyHandler(this::signalAll);
    }

    /** Registers an action to run when the client disconnects. Must be called while the call is being accepted. */
    void onGone(Runnable act) {
        caller.setOnCancelHandler(() -> {
            act.run();
            signalAll();
        });
    }

    private void signalAll() {
        lock.lock();
        try {
            ready.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void answer(WatchResponse response) {
        lock.lock();
        try {
            if (!isOver && !caller.isCancelled()) {
                caller.onNext(response);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the client is ready, then sends the response if it is still wanted. */
    void deliver(WatchResponse response, BooleanSupplier isWanted) throws InterruptedException {
        lock.lock();
        try {
            if (mustWait(isWanted)) {
                metrics.waits();
                try {
                    awaitReady(isWanted);
                } finally {
                    metrics.waitsNoMore();
                }
            }
            if (isWanted.getAsBoolean() && !isOver && !caller.isCancelled()) {
                metrics.carried(response.getEventsCount());
                caller.onNext(response);
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean mustWait(BooleanSupplier isWanted) {
        return !caller.isReady() && isWanted.getAsBoolean() && !isOver && !caller.isCancelled();
    }

    private void awaitReady(BooleanSupplier isWanted) throws InterruptedException {
        while (mustWait(isWanted)) {
            // Readiness is signalled; the timeout only detects a watch that was cancelled during the wait.
            boolean ignored = ready.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    void complete() {
        lock.lock();
        try {
            if (!isOver && !caller.isCancelled()) {
                caller.onCompleted();
            }
            isOver = true;
        } finally {
            lock.unlock();
        }
        signalAll();
    }

    void fail(StatusRuntimeException failure) {
        lock.lock();
        try {
            if (!isOver && !caller.isCancelled()) {
                caller.onError(failure);
            }
            isOver = true;
        } finally {
            lock.unlock();
        }
        signalAll();
    }
}
