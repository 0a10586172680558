package io.kvorum.etcdctl.command.watch;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.kvorum.etcdctl.wire.EtcdConnection;
import org.jspecify.annotations.Nullable;

/**
 * A watch that resumes at another endpoint, after the last event seen, when its endpoint fails. One thread reads; another may request
 * progress.
 */
public final class ResumableWatch implements AutoCloseable {
    private final EtcdConnection wire;
    private final WatchCreateRequest wanted;
    private volatile @Nullable BlockingClientCall<WatchRequest, WatchResponse> call;
    private long next;

    public ResumableWatch(EtcdConnection wire, WatchCreateRequest wanted) {
        this.wire = wire;
        this.wanted = wanted;
        this.next = wanted.getStartRevision();
    }

    /** The next response with events, progress or a cancellation. */
    public WatchResponse take() throws StatusException, InterruptedException {
        while (true) {
            try {
                BlockingClientCall<WatchRequest, WatchResponse> current = call == null ? open() : call;
                WatchResponse answer = current.read();
                if (answer == null) {
                    throw Status.UNAVAILABLE.withDescription("the watch ended").asException();
                }
                next = Math.max(next, following(answer));
                if (!answer.getCreated() || answer.getCanceled()) {
                    return answer;
                }
            } catch (StatusException e) {
                reopenLater(e.getStatus(), e);
            } catch (StatusRuntimeException e) {
                reopenLater(e.getStatus(), e.getStatus().asException());
            }
        }
    }

    private static long following(WatchResponse answer) {
        long following = answer.getHeader().getRevision() + 1;
        if (answer.getCreated() || answer.getEventsCount() == 0) {
            return answer.getCreated() ? 0 : following;
        }
        Event last = answer.getEvents(answer.getEventsCount() - 1);
        return last.getKv().getModRevision() + 1;
    }

    private BlockingClientCall<WatchRequest, WatchResponse> open() throws StatusException, InterruptedException {
        var opened = WatchGrpc.newBlockingV2Stub(wire.reachable()).watch();
        WatchCreateRequest from = wanted.toBuilder().setStartRevision(next).build();
        opened.write(WatchRequest.newBuilder().setCreateRequest(from).build());
        call = opened;
        return opened;
    }

    private void reopenLater(Status status, StatusException failure) throws StatusException {
        boolean lost = status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
        if (!lost) {
            throw failure;
        }
        call = null;
    }

    void askForProgress() throws StatusException, InterruptedException {
        var current = call;
        if (current != null) {
            current.write(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    @Override
    public void close() {
        var current = call;
        if (current != null) {
            current.cancel("done", null);
        }
    }
}
