package io.kvorum.externaletcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvorum.store.Store;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** Tests a bug of etcd before 3.4.38 and 3.5.22: a lagging member sends past events to a watch of a future revision. */
class RepeatedEventsTest {
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setRevision(5).build();

    private static final class Kv extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
            caller.onNext(RangeResponse.newBuilder().setHeader(HEADER).build());
            caller.onCompleted();
        }
    }

    private static final class Watch extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> caller) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    caller.onNext(WatchResponse.newBuilder()
                            .setHeader(HEADER)
                            .setCreated(true)
                            .build());
                    caller.onNext(events(4, 5));
                    caller.onNext(events(5, 6));
                }

                @Override
                public void onError(Throwable end) {
                    // The client is gone.
                }

                @Override
                public void onCompleted() {
                    caller.onCompleted();
                }
            };
        }

        private static WatchResponse events(long... revisions) {
            WatchResponse.Builder built = WatchResponse.newBuilder().setHeader(HEADER);
            for (long revision : revisions) {
                built.addEvents(Event.newBuilder()
                        .setKv(KeyValue.newBuilder()
                                .setKey(ByteString.copyFromUtf8("a"))
                                .setValue(ByteString.copyFromUtf8("x"))
                                .setModRevision(revision)));
            }
            return built.build();
        }
    }

    @Test
    void watchSkipsDuplicateEvents() throws IOException, InterruptedException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Kv())
                .addService(new Watch())
                .build()
                .start();
        try (Store store = ExternalEtcd.open(
                        ExternalEtcdConfig.of(
                                "http://127.0.0.1:" + server.getPort(), ExternalEtcdConfig.TlsFiles.NONE, "one"),
                        InstantSource.system());
                WatchStream watch = ((StoreCalls) () -> store).watch("a", 0)) {
            assertThat(StoreCalls.take(watch, 1)).containsExactly("6 a=x");
        } finally {
            server.shutdownNow();
        }
    }
}
