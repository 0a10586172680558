package io.kvorum.externaletcd;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Sends requests to the first etcd member that responds. A write that may have reached a member is never resent. Thread-safe. */
final class EtcdClient {
    private static final Duration TIMEOUT_FOR_COMPACTED = Duration.ofSeconds(5);
    /** Request metadata that makes a member without a leader fail the request immediately instead of waiting for a leader. */
    private static final Metadata HAS_LEADER = new Metadata();

    static {
        HAS_LEADER.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    }

    private final MemberChannels members;
    private final ConnectionState contact;
    private final Duration limit;

    EtcdClient(MemberChannels members, ConnectionState contact, Duration limit) {
        this.members = members;
        this.contact = contact;
        this.limit = limit;
    }

    static Channel led(Channel channel) {
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(HAS_LEADER));
    }

    /** Records whether a request was passed to a connection. */
    private static final class Departure extends ClientStreamTracer.Factory {
        private volatile boolean hasLeft;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    hasLeft = true;
                }
            };
        }
    }

    <Q, A> A ask(Request<Q, A> request) {
        contact.rejectIfStopped();
        long deadline = System.nanoTime() + request.limit().toNanos();
        EtcdError last = new EtcdError(Status.DEADLINE_EXCEEDED);
        for (int left = members.count(); left > 0; left--) {
            MemberChannels.Member member = members.current();
            Departure departure = new Departure();
            long timeout = (deadline - System.nanoTime()) / (request.isRepeatable() ? left : 1);
            try {
                CallOptions options = CallOptions.DEFAULT
                        .withDeadlineAfter(timeout, TimeUnit.NANOSECONDS)
                        .withMaxInboundMessageSize((int) ReadBudget.MAX_BYTES)
                        .withStreamTracerFactory(departure);
                boolean isLocal = request.kind() == Request.Kind.LOCAL_READ;
                return ClientCalls.blockingUnaryCall(
                        isLocal ? member.channel() : led(member.channel()),
                        request.method(),
                        options,
                        request.message());
            } catch (StatusRuntimeException e) {
                last = judge(e, request, departure.hasLeft);
                members.leave(member);
            }
        }
        // a slow cluster is not unreachable: the connection check distinguishes the two
        throw last.isTimeout() && contact.lostAt().isEmpty()
                ? new StoreException.TimedOut("a read", request.limit())
                : contact.lost(last.text());
    }

    /** Returns the reason to retry on the next member, or throws if a retry would not help. */
    private EtcdError judge(StatusRuntimeException failure, Request<?, ?> request, boolean hasLeft) {
        contact.rejectIfStopped();
        EtcdError rejection = new EtcdError(failure.getStatus());
        rejection
                .decision(request.about(), contact.newest(), this::findCompacted)
                .ifPresent(decision -> {
                    throw decision;
                });
        if (Thread.currentThread().isInterrupted()) {
            throw new StoreException.OutcomeUnknown("interrupted while waiting");
        }
        if (!request.isRepeatable() && hasLeft && !rejection.isLeaderless()) {
            throw rejection.isTimeout()
                    ? new StoreException.TimedOut("a write", request.limit())
                    : new StoreException.OutcomeUnknown(rejection.text());
        }
        return rejection;
    }

    /** Sends one idempotent request on a stream and returns the first response. */
    <Q, A> A exchange(Request<Q, A> request) {
        MemberChannels.Member member = members.current();
        BlockingClientCall<Q, A> call = ClientCalls.blockingBidiStreamingCall(
                led(member.channel()),
                request.method(),
                CallOptions.DEFAULT.withDeadlineAfter(request.limit().toNanos(), TimeUnit.NANOSECONDS));
        try {
            boolean ignored = call.write(request.message());
            A answer = call.read();
            if (answer != null) {
                return answer;
            }
            throw contact.lost("the stream closed without a response");
        } catch (StatusException e) {
            EtcdError rejection = judge(e.getStatus().asRuntimeException(), request, true);
            members.leave(member);
            throw contact.lost(rejection.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.OutcomeUnknown("interrupted while waiting");
        } finally {
            call.cancel("only one response is needed", null);
        }
    }

    /** Finds the compaction revision with a watch, because etcd reports that revision only to watches that start before it. */
    private Revision findCompacted() {
        long deadline = System.nanoTime() + TIMEOUT_FOR_COMPACTED.toNanos();
        try (WatchCall watch = WatchCall.ofNothing(members.current())) {
            while (System.nanoTime() < deadline) {
                WatchCall.News news = watch.next(deadline);
                if (news instanceof WatchCall.News.Response(WatchResponse response)
                        && response.getCompactRevision() > 0) {
                    contact.compacted(new Revision(response.getCompactRevision()));
                    break;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return contact.status().compacted();
    }

    /** Runs a linearizable read, which confirms that the cluster is available and returns its revision. */
    RangeResponse readAtMajority(RangeRequest range, Revision about, Duration itsLimit) {
        Revision known = contact.newest();
        RangeResponse answer = ask(new Request<>(KVGrpc.getRangeMethod(), range, Request.Kind.READ, about, itsLimit));
        contact.reached(known, answer.getHeader());
        return answer;
    }

    Duration limit() {
        return limit;
    }
}
