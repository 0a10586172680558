package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.kvorum.jraft.wire.proto.ForwardRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one stream to a peer. Any thread may send; responses arrive on the network threads.
 *
 * <pre>
 *  opening --headers of an authenticated peer--> open --closed by either side--> closed
 * </pre>
 */
final class PeerStream {
    /** The limit on requests queued for the connection. Further requests fail immediately. */
    private static final long WAITING_BYTES = 32L << 20;

    /** The slowest link on which entries still arrive in time: 128 kbit/s. */
    private static final long NANOS_PER_BYTE = 1_000_000_000 / 16_000;

    private enum Phase {
        OPENING,
        OPEN,
        CLOSED
    }

    /** Receives the stream's events on a network thread. */
    interface Listener {
        /** The reason why the peer is not the expected member; null if it is. */
        @Nullable
        String rejection(io.grpc.Attributes connection, Metadata headers);

        void opened();

        void closed(String reason);

        void answered(long tookNanos);

        /** Called when all entries in flight are acknowledged. */
        void quiet();
    }

    private enum Kind {
        APPEND,
        /** A forwarded entry or a request for the read index. */
        TO_LEADER,
        TO_FORMER_LEADER,
        OTHER;

        static Kind of(Message request) {
            return switch (request) {
                case RpcRequests.AppendEntriesRequest _ -> APPEND;
                case ForwardRequest _, RpcRequests.ReadIndexRequest _ -> TO_LEADER;
                default -> OTHER;
            };
        }
    }

    private record Pending(ResponseCallback answer, long askedNanos, long timeoutNanos, Kind kind) {
        boolean isAppend() {
            return kind == Kind.APPEND;
        }

        Pending afterLeaderChange(Duration timeout) {
            return kind == Kind.TO_LEADER
                    ? new Pending(answer, askedNanos, Math.min(timeoutNanos, timeout.toNanos()), Kind.TO_FORMER_LEADER)
                    : this;
        }
    }

    private final ClientCall<Frame, Frame> call;
    private final TrafficCounter traffic;
    private final Listener listener;
    private final AtomicLong ids = new AtomicLong();
    private final AtomicInteger appends = new AtomicInteger();
    private final Lane lane;
    private final Map<Long, Pending> pending = new ConcurrentSkipListMap<>();
    private volatile long lastMessageNanos = System.nanoTime();
    /** Guards the call, which is not thread-safe, and its queue. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Deque<Frame> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private volatile Phase phase = Phase.OPENING;
    private final AtomicInteger silentTimeouts = new AtomicInteger();

    PeerStream(ManagedChannel channel, Lane lane, Metadata headers, TrafficCounter traffic, Listener listener) {
        this.call = channel.newCall(lane.method(), CallOptions.DEFAULT.withStreamTracerFactory(traffic.ofAsking()));
        this.lane = lane;
        this.traffic = traffic;
        this.listener = listener;
        call.start(new Inbound(), headers);
        call.request(64);
    }

    boolean isOpen() {
        return phase == Phase.OPEN;
    }

    /** The number of consecutive requests that timed out while nothing else arrived. */
    int silentTimeouts() {
        return silentTimeouts.get();
    }

    long lastMessageNanos() {
        return lastMessageNanos;
    }

    void ask(Message request, long deadlineNanos, ResponseCallback answer) {
        long id = ids.incrementAndGet();
        Kind kind = Kind.of(request);
        if (kind == Kind.APPEND) {
            appends.incrementAndGet();
        }
        long now = System.nanoTime();
        long transferNanos = kind == Kind.APPEND ? request.getSerializedSize() * NANOS_PER_BYTE : 0;
        pending.put(id, new Pending(answer, now, deadlineNanos - now + transferNanos, kind));
        String rejected = send(new Frame(id, request));
        if (rejected != null) {
            fail(id, RequestFailed.Reach.NOT_SENT, rejected);
        }
    }

    /** Limits the timeout of the pending requests that were sent to this peer as the leader. */
    void leaderChanged(Duration timeout) {
        pending.replaceAll((_, request) -> request.afterLeaderChange(timeout));
    }

    boolean hasAppendsUnderWay() {
        return appends.get() > 0;
    }

    /** Removes and returns the pending request; null if its response has already arrived. */
    private @Nullable Pending take(Long id) {
        Pending asked = pending.remove(id);
        if (asked != null && asked.isAppend() && appends.decrementAndGet() == 0) {
            listener.quiet();
        }
        return asked;
    }

    /** Returns the reason why the frame was rejected; null if it was accepted. */
    private @Nullable String send(Frame frame) {
        lock.lock();
        try {
            if (phase != Phase.OPEN) {
                return "the stream to the peer is not open";
            }
            if (waiting.isEmpty() && call.isReady()) {
                call.sendMessage(frame);
                return null;
            }
            int size = frame.message().getSerializedSize();
            if (waitingBytes + size > WAITING_BYTES) {
                return "%d bytes are queued for the peer".formatted(waitingBytes);
            }
            waitingBytes += size;
            waiting.add(detached(frame));
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Returns a frame that does not share the request's buffer, which JRaft may reuse as soon as the request has failed. */
    private static Frame detached(Frame frame) {
        if (frame.message() instanceof RpcRequests.AppendEntriesRequest append && append.hasData()) {
            ByteString copy = UnsafeByteOperations.unsafeWrap(append.getData().toByteArray());
            return new Frame(frame.id(), append.toBuilder().setData(copy).build());
        }
        return frame;
    }

    private void dropWaiting(long id) {
        lock.lock();
        try {
            for (Iterator<Frame> frames = waiting.iterator(); frames.hasNext(); ) {
                Frame frame = frames.next();
                if (frame.id() == id) {
                    waitingBytes -= frame.message().getSerializedSize();
                    frames.remove();
                    return;
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void sendWaiting() {
        lock.lock();
        try {
            while (phase == Phase.OPEN && call.isReady() && !waiting.isEmpty()) {
                Frame frame = waiting.remove();
                waitingBytes -= frame.message().getSerializedSize();
                call.sendMessage(frame);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Fails the requests that have timed out, and returns true if others remain. Batches of entries are sent in order, so the timeout of
     * a batch starts when the response to the previous batch arrives.
     */
    boolean expire(long nowNanos) {
        boolean isBehindBatch = false;
        for (Map.Entry<Long, Pending> next : pending.entrySet()) {
            Pending request = next.getValue();
            boolean isBatch = lane == Lane.BULK && request.isAppend();
            long waited = nowNanos - request.askedNanos();
            if (isBatch) {
                waited = Math.min(waited, nowNanos - lastMessageNanos);
            }
            if (waited < request.timeoutNanos() || (isBatch && isBehindBatch)) {
                isBehindBatch |= isBatch;
            } else if (take(next.getKey()) != null) {
                dropWaiting(next.getKey());
                timedOut(request);
            }
        }
        return !pending.isEmpty();
    }

    private void timedOut(Pending request) {
        // A shortened timeout does not show that the connection is dead.
        boolean isShortened = request.kind() == Kind.TO_FORMER_LEADER;
        if (!isShortened) {
            silentTimeouts.incrementAndGet();
        }
        String reason = isShortened ? "the leader changed" : "no response in time";
        request.answer().failed(new RequestFailed(RequestFailed.Reach.TIMED_OUT, reason));
    }

    void close(String reason) {
        end(reason, () -> call.cancel(reason, null));
    }

    private void closed(String reason) {
        end(reason, () -> {});
    }

    /**
     * Closes the stream. No thread may see the stream as open while its call is being cancelled, because JRaft would permanently lose
     * its position for the peer.
     */
    private void end(String reason, Runnable hangUp) {
        Deque<Frame> unsent;
        lock.lock();
        try {
            if (phase == Phase.CLOSED) {
                return;
            }
            phase = Phase.CLOSED;
            hangUp.run();
            unsent = new ArrayDeque<>(waiting);
            waiting.clear();
            waitingBytes = 0;
        } finally {
            lock.unlock();
        }
        for (Frame frame : unsent) {
            fail(frame.id(), RequestFailed.Reach.NOT_SENT, reason);
        }
        for (Long id : pending.keySet()) {
            fail(id, RequestFailed.Reach.MAYBE_SENT, reason);
        }
        listener.closed(reason);
    }

    private void fail(Long id, RequestFailed.Reach reach, String reason) {
        Pending asked = take(id);
        if (asked != null) {
            if (reach == RequestFailed.Reach.NOT_SENT) {
                traffic.failed();
            }
            asked.answer().failed(new RequestFailed(reach, reason));
        }
    }

    private final class Inbound extends ClientCall.Listener<Frame> {
        @Override
        public void onHeaders(Metadata headers) {
            String rejected = listener.rejection(call.getAttributes(), headers);
            if (rejected != null) {
                close(rejected);
                return;
            }
            lock.lock();
            try {
                if (phase == Phase.OPENING) {
                    phase = Phase.OPEN;
                }
            } finally {
                lock.unlock();
            }
            listener.opened();
        }

        @Override
        public void onMessage(Frame frame) {
            call.request(1);
            silentTimeouts.set(0);
            lastMessageNanos = System.nanoTime();
            Pending asked = phase == Phase.OPENING ? null : take(frame.id());
            if (asked != null) {
                listener.answered(System.nanoTime() - asked.askedNanos());
                asked.answer().arrived(frame.message());
            }
        }

        @Override
        public void onReady() {
            sendWaiting();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            String text = status.getDescription();
            Throwable cause = status.getCause();
            closed(status.getCode() + (text == null ? "" : ": " + text) + (cause == null ? "" : ", " + cause));
        }
    }
}
