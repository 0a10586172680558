package io.kvorum.jraft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.kvorum.jraft.wire.proto.ForwardRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PeerStreamTest {
    private final List<String> outcomes = new ArrayList<>();

    /** A cancelled call would throw at the sender, and JRaft does not handle exceptions there. */
    @Test
    void requestOnAClosedStreamFailsAsNotSent() {
        var channel = new OneCallChannel();
        var traffic = new TrafficCounter();
        var stream = new PeerStream(channel, Lane.BULK, new Metadata(), traffic, new Indifferent());
        channel.call.answer();
        channel.call.onCancel = () -> ask(stream);

        stream.close("the peer gave no sign of life");

        assertThat(outcomes).containsExactly("NOT_SENT");
        assertThat(traffic.traffic().failures()).isOne();
    }

    private PeerStream blockedStream(OneCallChannel channel) {
        var stream = new PeerStream(channel, Lane.BULK, new Metadata(), new TrafficCounter(), new Indifferent());
        channel.call.answer();
        channel.call.isReady = false;
        return stream;
    }

    private static AppendEntriesRequest append(byte[] data) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(1)
                .setPrevLogTerm(0)
                .setPrevLogIndex(0)
                .setCommittedIndex(0)
                .setData(UnsafeByteOperations.unsafeWrap(data))
                .build();
    }

    @Test
    void queuedEntriesDoNotShareTheBufferOfTheLibrary() {
        var channel = new OneCallChannel();
        byte[] pooled = {1, 2, 3};
        ask(blockedStream(channel), append(pooled));

        pooled[0] = 9;
        channel.call.becomeReady();

        assertThat(channel.call.sent).containsExactly(append(new byte[] {1, 2, 3}));
    }

    @Test
    void requestThatTimedOutInTheQueueIsNotSent() {
        var channel = new OneCallChannel();
        PeerStream stream = blockedStream(channel);
        ask(stream, append(new byte[1]));

        stream.expire(System.nanoTime() + 1_000_000_000);
        channel.call.becomeReady();

        assertThat(outcomes).containsExactly("TIMED_OUT");
        assertThat(channel.call.sent).isEmpty();
    }

    @Test
    void leaderChangeShortensOnlyTheTimeoutsOfEarlierRequestsToTheLeader() {
        PeerStream stream = blockedStream(new OneCallChannel());
        ask(stream, ForwardRequest.getDefaultInstance(), Duration.ofDays(1));
        ask(stream, ReadIndexRequest.getDefaultInstance(), Duration.ofDays(1));
        ask(stream, PingRequest.getDefaultInstance(), Duration.ofDays(1));

        stream.leaderChanged(Duration.ofHours(1));
        ask(stream, ForwardRequest.getDefaultInstance(), Duration.ofDays(1));

        stream.expire(System.nanoTime());
        assertThat(outcomes).isEmpty();
        stream.expire(System.nanoTime() + Duration.ofHours(2).toNanos());
        assertThat(outcomes).containsExactly("TIMED_OUT", "TIMED_OUT");
        assertThat(stream.silentTimeouts()).isZero();
    }

    private void ask(PeerStream stream) {
        ask(stream, PingRequest.getDefaultInstance());
    }

    private void ask(PeerStream stream, Message request) {
        ask(stream, request, Duration.ZERO);
    }

    private void ask(PeerStream stream, Message request, Duration timeout) {
        stream.ask(request, System.nanoTime() + timeout.toNanos(), new ResponseCallback() {
            @Override
            public void arrived(Message answer) {
                outcomes.add("answered");
            }

            @Override
            public void failed(RequestFailed failure) {
                outcomes.add(failure.reach().toString());
            }
        });
    }

    private static final class Indifferent implements PeerStream.Listener {
        @Override
        public @Nullable String rejection(Attributes connection, Metadata headers) {
            return null;
        }

        @Override
        public void opened() {}

        @Override
        public void closed(String reason) {}

        @Override
        public void answered(long tookNanos) {}

        @Override
        public void quiet() {}
    }

    /** A call that, like gRPC's, accepts no message after it is cancelled. */
    private static final class Call extends ClientCall<Frame, Frame> {
        private @Nullable Listener<Frame> listener;
        private boolean isCancelled;
        private Runnable onCancel = () -> {};

        private final List<Message> sent = new ArrayList<>();
        private boolean isReady = true;

        void becomeReady() {
            isReady = true;
            if (listener != null) {
                listener.onReady();
            }
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        void answer() {
            if (listener != null) {
                listener.onHeaders(new Metadata());
            }
        }

        @Override
        public void start(Listener<Frame> told, Metadata headers) {
            listener = told;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String reason, @Nullable Throwable cause) {
            isCancelled = true;
            onCancel.run();
        }

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Frame message) {
            if (isCancelled) {
                throw new IllegalStateException("call was cancelled");
            }
            sent.add(message.message());
        }
    }

    private static final class OneCallChannel extends ManagedChannel {
        private final Call call = new Call();

        @Override
        @SuppressWarnings("unchecked")
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return (ClientCall<Q, A>) call;
        }

        @Override
        public String authority() {
            return "peer";
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
