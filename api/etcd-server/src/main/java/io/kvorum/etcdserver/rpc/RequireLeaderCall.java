package io.kvorum.etcdserver.rpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.kvorum.etcdserver.backend.LeaderMonitor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A require-leader stream, which ends when there is no leader for too long. The service sees that as a cancellation by the client.
 * Thread-safe.
 */
final class RequireLeaderCall<Q, A> extends SimpleForwardingServerCall<Q, A> implements LeaderMonitor.Stream {
    private final LeaderMonitor watch;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean isCut;
    private volatile boolean isClosed;
    private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};

    private RequireLeaderCall(ServerCall<Q, A> call, LeaderMonitor watch) {
        super(call);
        this.watch = watch;
    }

    static <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, LeaderMonitor watch, Metadata headers, ServerCallHandler<Q, A> next) {
        RequireLeaderCall<Q, A> led = new RequireLeaderCall<>(call, watch);
        ServerCall.Listener<Q> served = next.startCall(led, headers);
        led.listener = served;
        watch.add(led);
        return led.new Ears(served);
    }

    @Override
    public void cut() {
        watch.remove(this);
        lock.lock();
        try {
            if (isClosed) {
                return;
            }
            isCut = true;
            isClosed = true;
            delegate().close(EtcdError.NO_LEADER.exception().getStatus(), new Metadata());
        } finally {
            lock.unlock();
        }
        listener.onCancel();
    }

    @Override
    public void sendMessage(A message) {
        lock.lock();
        try {
            if (!isClosed) {
                super.sendMessage(message);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        lock.lock();
        try {
            if (!isClosed) {
                super.sendHeaders(headers);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        watch.remove(this);
        lock.lock();
        try {
            if (!isClosed) {
                isClosed = true;
                super.close(status, trailers);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isCancelled() {
        return isCut || super.isCancelled();
    }

    /** Forwards the client's messages until the stream is cancelled. */
    private final class Ears extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private Ears(ServerCall.Listener<Q> delegate) {
            super(delegate);
        }

        @Override
        public void onMessage(Q message) {
            if (!isCut) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!isCut) {
                super.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            if (!isCut) {
                super.onReady();
            }
        }

        @Override
        public void onCancel() {
            watch.remove(RequireLeaderCall.this);
            if (!isCut) {
                super.onCancel();
            }
        }

        @Override
        public void onComplete() {
            watch.remove(RequireLeaderCall.this);
            if (!isCut) {
                super.onComplete();
            }
        }
    }
}
