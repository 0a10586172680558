package io.kvorum.etcdctl.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class UnaryChannelTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final CountDownLatch held = new CountDownLatch(1);
    private Server server;
    private Endpoint endpoint;

    /** Echoes a put. Fails with the value as the message for the key "fail", and does not respond for the key "hold". */
    private final class Echo extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            switch (request.getKey().toStringUtf8()) {
                case "fail" ->
                    answer.onError(Status.INVALID_ARGUMENT
                            .withDescription(request.getValue().toStringUtf8())
                            .asRuntimeException());
                case "hold" -> {
                    // never responds
                    held.countDown();
                }
                default -> {
                    answer.onNext(PutResponse.newBuilder()
                            .setPrevKv(KeyValue.newBuilder().setValue(request.getValue()))
                            .build());
                    answer.onCompleted();
                }
            }
        }
    }

    @BeforeEach
    void serve() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Echo())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build()
                .start();
        endpoint = endpoint(server.getPort());
    }

    private static Endpoint endpoint(int port) {
        var none = new Credentials("", "");
        var settings =
                new ConnectionSettings(List.of(), "", "", "", false, false, TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT, none);
        return new Endpoint("http://127.0.0.1:" + port, settings, null);
    }

    @AfterEach
    void stop() {
        endpoint.close();
        server.shutdownNow();
    }

    private KVGrpc.KVBlockingStub kv(Duration deadline) {
        var channel = endpoint.quick(System.nanoTime() + TIMEOUT.toNanos()).orElseThrow();
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(deadline);
    }

    private static PutRequest put(String key, ByteString value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .build();
    }

    @Test
    void messagesLargerThanWindowsAndFramesArriveIntactInBothDirections() {
        for (int size : new int[] {0, 65_535, 5_000_000, 1}) {
            ByteString value = ByteString.copyFrom(new byte[size]);
            assertThat(kv(TIMEOUT).put(put("a", value)).getPrevKv().getValue()).isEqualTo(value);
        }
    }

    @Test
    void anErrorKeepsItsMessageAndTheConnectionStaysUsable() {
        ByteString text = ByteString.copyFromUtf8("etcdserver: 100 % für nichts");

        assertThatThrownBy(() -> kv(TIMEOUT).put(put("fail", text)))
                .isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
                    assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
                    assertThat(e.getStatus().getDescription()).isEqualTo(text.toStringUtf8());
                });
        assertThat(kv(TIMEOUT).put(put("a", text)).getPrevKv().getValue()).isEqualTo(text);
    }

    @Test
    void aCallFailsAtItsDeadlineAndTheNextOneReconnects() {
        assertThatThrownBy(() -> kv(Duration.ofMillis(200)).put(put("hold", ByteString.EMPTY)))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
        assertThat(kv(TIMEOUT).put(put("a", ByteString.EMPTY))).isNotNull();
    }

    @Test
    void anInterruptCancelsACallAndConcurrentCallsSucceed() throws Exception {
        var outcome = new java.util.concurrent.CompletableFuture<Throwable>();
        var stub = kv(TIMEOUT);
        Thread caller = Thread.ofPlatform().start(() -> {
            try {
                stub.put(put("hold", ByteString.EMPTY));
            } catch (StatusRuntimeException e) {
                outcome.complete(e);
            }
        });
        assertThat(held.await(60, TimeUnit.SECONDS)).isTrue();

        assertThat(stub.put(put("a", ByteString.EMPTY))).isNotNull();
        caller.interrupt();

        assertThat(Status.fromThrowable(outcome.get(60, TimeUnit.SECONDS)).getCode())
                .isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void aClosedPortYieldsNoUnaryChannel() throws Exception {
        try (Socket bound = new Socket()) { // prevents other processes from listening there
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            assertThat(endpoint(bound.getLocalPort()).quick(System.nanoTime() + TIMEOUT.toNanos()))
                    .isEmpty();
        }
    }

    @Test
    void aSilentServerYieldsNoUnaryChannel() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> {
                try {
                    proxy.accept().close(); // like a proxy without a backend
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            assertThat(endpoint(proxy.getLocalPort()).quick(System.nanoTime() + TIMEOUT.toNanos()))
                    .isEmpty();
        }
    }

    @Test
    void aServerThatStoppedSinceTheLastCallIsDetectedBeforeTheNext() throws Exception {
        assertThat(kv(TIMEOUT).put(put("a", ByteString.EMPTY))).isNotNull();

        server.shutdownNow();
        assertThat(server.awaitTermination(60, TimeUnit.SECONDS)).isTrue();

        assertThat(endpoint.quick(System.nanoTime() + TIMEOUT.toNanos())).isEmpty();
    }

    @Test
    void aProxyWithoutABackendCausesFailover() throws IOException {
        var answer = new UnaryResponse();
        answer.headers(new HeaderBlock.Headers("503", List.of()), false);
        answer.data("<html>".getBytes(StandardCharsets.US_ASCII), true);

        assertThat(answer.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void anEndpointWithANonNumericPortIsRejected() {
        var none = new Credentials("", "");
        var settings =
                new ConnectionSettings(List.of(), "", "", "", false, false, TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT, none);

        assertThatThrownBy(() -> new Endpoint("http://127.0.0.1:client", settings, null))
                .isInstanceOf(ConnectionException.class)
                .hasMessageContaining("127.0.0.1:client");
    }
}
