package io.kvorum.externaletcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One watch stream to one member, until it fails. One thread reads; any thread may wake it or close the watch. At most {@link
 * #MAX_WAITING} responses are buffered here, and etcd holds back the rest.
 */
final class WatchCall extends ClientCall.Listener<WatchResponse> implements AutoCloseable {
    private static final int MAX_WAITING = 4;
    /** The smallest possible key. As a range end, it means no upper bound. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    private final MemberChannels.Member member;
    private final ClientCall<WatchRequest, WatchResponse> call;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<WatchResponse> waiting = new ArrayDeque<>();
    private @Nullable Status end;
    private boolean isWoken;

    private WatchCall(MemberChannels.Member member, WatchCreateRequest what) {
        this.member = member;
        this.call = EtcdClient.led(member.channel()).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(this, new Metadata());
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(what).build());
        call.request(MAX_WAITING);
    }

    /**
     * Watches every key, so that the reader sees each revision and can track its own progress. The reader cannot rely on progress
     * notifications, which can overtake events before etcd 3.4.25 and 3.5.8.
     */
    static WatchCall ofEverything(MemberChannels.Member member, long firstRevision, boolean wantsPrevious) {
        return new WatchCall(
                member,
                WatchCreateRequest.newBuilder()
                        .setKey(ZERO)
                        .setRangeEnd(ZERO)
                        .setStartRevision(firstRevision)
                        .setPrevKv(wantsPrevious)
                        .setFragment(true) // otherwise one response can hold 1000 revisions
                        .build());
    }

    /** Watches an unused key from the start of history. */
    static WatchCall ofNothing(MemberChannels.Member member) {
        return new WatchCall(
                member,
                WatchCreateRequest.newBuilder().setKey(ZERO).setStartRevision(1).build());
    }

    /** The result of a poll. */
    sealed interface News {
        record Response(WatchResponse response) implements News {}

        /** The member is unreachable or is not serving watches. */
        record Ended(Status status) implements News {}

        /** The poll timed out, or {@link WatchCall#wake} was called. */
        record Nothing() implements News {}
    }

    MemberChannels.Member member() {
        return member;
    }

    /** @param deadline a {@link System#nanoTime} value */
    News next(long deadline) throws InterruptedException {
        lock.lock();
        try {
            while (waiting.isEmpty() && end == null && !isWoken) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    return new News.Nothing();
                }
                boolean ignored = changed.await(left, TimeUnit.NANOSECONDS);
            }
            isWoken = false;
            WatchResponse next = waiting.poll();
            if (next != null) {
                call.request(1);
                return new News.Response(next);
            }
            return end == null ? new News.Nothing() : new News.Ended(end);
        } finally {
            lock.unlock();
        }
    }

    void wake() {
        change(() -> isWoken = true);
    }

    @Override
    public void onMessage(WatchResponse response) {
        change(() -> waiting.add(response));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        change(() -> end = status);
    }

    private void change(Runnable how) {
        lock.lock();
        try {
            how.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        call.cancel("the watch is closed", null);
        wake();
    }
}
