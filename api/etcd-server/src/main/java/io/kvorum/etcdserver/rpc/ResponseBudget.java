package io.kvorum.etcdserver.rpc;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.Semaphore;

/**
 * Limits the total size of large read responses that clients have not received yet, because gRPC buffers each response completely. A
 * read beyond the limit fails with "too many requests". Thread-safe.
 */
public final class ResponseBudget implements ServerInterceptor {
    /** The limit in bytes: enough for two responses of the maximum size. */
    public static final int MAX_BYTES = 96 << 20;

    private static final int MIN_COUNTED_BYTES = 256 << 10;

    private final Semaphore freeBytes;

    public ResponseBudget(int maxBytes) {
        this.freeBytes = new Semaphore(maxBytes);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!method.equals(KVGrpc.getRangeMethod().getFullMethodName())
                && !method.equals(KVGrpc.getTxnMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        var counted = new CountedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
            @Override
            public void onComplete() {
                counted.release();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                counted.release();
                super.onCancel();
            }
        };
    }

    /** Returns the size of a read response in bytes; 0 for a response that reports a write, because such a response must not be dropped. */
    private static int readBytes(Object response) {
        return switch (response) {
            case RangeResponse range -> range.getSerializedSize();
            case TxnResponse txn
            when txn.getResponsesList().stream().allMatch(ResponseOp::hasResponseRange) -> txn.getSerializedSize();
            default -> 0;
        };
    }

    /**
     * A call whose responses count against the limit. The handlers respond within a callback of the call, and gRPC runs those callbacks
     * one at a time.
     */
    private final class CountedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private int heldBytes;
        private boolean isRejected;

        CountedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A response) {
            int bytes = readBytes(response);
            if (bytes >= MIN_COUNTED_BYTES) {
                isRejected = !freeBytes.tryAcquire(bytes);
                heldBytes = isRejected ? 0 : bytes;
            }
            if (!isRejected) {
                super.sendMessage(response);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(isRejected ? EtcdError.TOO_MANY_REQUESTS.exception().getStatus() : status, trailers);
        }

        void release() {
            freeBytes.release(heldBytes);
            heldBytes = 0;
        }
    }
}
