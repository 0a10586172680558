package io.kvorum.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.http.client.ServerResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLHandshakeException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Timeout(120)
class ServerClientTest {
    private static final String STALLED_BODY = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{\"step\":\"a\"}\n";

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final CountDownLatch received = new CountDownLatch(1);
    private final CountDownLatch disconnected = new CountDownLatch(1);
    private TestCa ca;
    private ServerSocket server;
    private ServerClient client;

    record Greeting(String name, List<String> words, Map<String, String> labels, long count, Boolean isOptional) {}

    @BeforeEach
    void start() throws Exception {
        ca = new TestCa("ca");
        server = ca.clientContext(ca.issue("CN=localhost").keyManager())
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        client = new ServerClient(url(server.getLocalPort()), ca.clientContext());
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    @Test
    void messagesIgnoreUnknownFieldsAndTolerateMissingOnes() throws IOException {
        serve(response(200, "{\"future\":{\"a\":1},\"words\":null}"), false);

        Greeting greeting = client.authorizedBy("Bearer b")
                .send(ServerRequest.post("/a?b=c", new ServerJson.Message("hello")))
                .read(Greeting.class);

        assertThat(greeting).isEqualTo(new Greeting("", List.of(), Map.of(), 0, null));
        assertThat(requests.getFirst())
                .startsWith("POST /a?b=c HTTP/1.1")
                .contains("Authorization: Bearer b", "Content-Type: application/json")
                .endsWith("\n{\"message\":\"hello\"}");
    }

    @Test
    void invalidJsonIsAFailedRequest() {
        serve(response(200, "null"), false);

        assertThat(failure(() -> client.get("/", Greeting.class)))
                .hasMessageContaining("invalid response from 127.0.0.1");
    }

    @Test
    void unauthorizedPostKeepsTheServersMessage() {
        serve(response(401, "{\"kind\":\"Status\",\"message\":\"wrong token\"}"), false);

        ServerRequestFailed failure = failure(() -> client.send(ServerRequest.post("/token")));

        assertThat(failure).hasMessage(url(server.getLocalPort()) + "/token (401): wrong token");
        assertThat(failure.reason()).isEqualTo("wrong token");
        assertThat(failure.isPermanent()).isTrue();
        assertThat(requests).hasSize(1);
    }

    @Test
    void unavailableServerIsNoPermanentRejection() {
        serve(response(503, "starting"), false);

        ServerRequestFailed failure = failure(() -> client.stream(ServerRequest.get("/"), (length, _) -> length));

        assertThat(failure.status()).isEqualTo(503);
        assertThat(failure.reason()).isEqualTo("starting");
        assertThat(failure.isPermanent()).isFalse();
    }

    @Test
    void aServerThatDropsTheConnectionIsNamedInTheError() {
        serve("", true);

        assertThatThrownBy(() -> client.send(ServerRequest.get("/ping")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no response from 127.0.0.1:" + server.getLocalPort());
    }

    @Test
    void writeIsNotRepeatedAfterTheConnectionDrops() {
        serve("", true);

        failure(() -> client.send(ServerRequest.post("/", "a")));
        failure(() -> client.send(ServerRequest.put("/", "b")));

        assertThat(requests).hasSize(2);
    }

    @Test
    void aServerThatTimesOutIsNamedInTheError() {
        ServerRequestFailed failure =
                failure(() -> client.send(ServerRequest.post("/db/join").within(Duration.ofMillis(200))));

        assertThat(failure.isTimeout()).isTrue();
        assertThat(failure).hasMessageContaining("no response from 127.0.0.1:" + server.getLocalPort());
    }

    @Test
    void stalledBodyEndsAtTheDeadlineAndClosesTheConnection() throws InterruptedException {
        serve(STALLED_BODY, false);

        assertThat(failure(() -> client.send(ServerRequest.get("/").within(Duration.ofSeconds(3))))
                        .isTimeout())
                .isTrue();
        disconnected.await();
    }

    @Test
    void truncatedBodyIsNoResponse() {
        serve(STALLED_BODY, true);

        assertThat(failure(() -> client.send(ServerRequest.get("/"))).isRejection())
                .isFalse();
    }

    @Test
    void oversizedBodyIsRejectedInsteadOfTruncated() throws IOException {
        serve(response(200, "12345"), false);

        assertThat(client.send(ServerRequest.get("/").acceptingBytes(5)).text()).isEqualTo("12345");
        assertThat(failure(() -> client.send(ServerRequest.get("/").acceptingBytes(4))))
                .hasMessageContaining("longer than 4 bytes");
    }

    @Test
    void interruptEndsTheRequestOfAPlatformThread() throws InterruptedException {
        serve("", false);
        List<Object> outcome = new CopyOnWriteArrayList<>();
        Thread caller = Thread.ofPlatform().start(() -> {
            outcome.add(failure(() -> client.send(ServerRequest.get("/").within(Duration.ofHours(1))))
                    .reason());
            outcome.add(Thread.currentThread().isInterrupted());
        });

        received.await();
        caller.interrupt();
        caller.join();

        assertThat(outcome).containsExactly("interrupted", true);
        disconnected.await();
    }

    @Test
    void nextServerIsTriedAfterARefusalOrAStalledHandshake() throws Exception {
        serve(response(200, "pong"), false);
        try (var closed = new Socket();
                var frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var all = new ServerClient(
                    List.of(url(closed.getLocalPort()), url(frozen.getLocalPort()), url(server.getLocalPort())),
                    ca.clientContext());

            assertThat(all.send(ServerRequest.get("/").within(Duration.ofHours(1)))
                            .text())
                    .isEqualTo("pong");
            assertThat(failure(() -> all.at(url(closed.getLocalPort())).send(ServerRequest.get("/")))
                            .isRefused())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca", "other"})
    void serverOfAnotherCaGetsNoRequest(String name) throws Exception {
        serve(response(200, ""), false);
        var other = new ServerClient(url(server.getLocalPort()), new TestCa(name).clientContext());

        ServerRequestFailed failure = failure(() -> other.send(ServerRequest.get("/")));

        assertThat(failure).hasCauseInstanceOf(SSLHandshakeException.class);
        assertThat(failure.isOfUnknownCa()).isTrue();
        assertThat(failure.reason()).isEqualTo("the server's certificate is not signed by the cluster's CA");
        assertThat(requests).isEmpty();
    }

    @Test
    void redirectsAndProxiesAreIgnored() throws IOException {
        serve("HTTP/1.1 302 Found\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n", false);
        ProxySelector before = ProxySelector.getDefault();
        try (var closed = new Socket(Proxy.NO_PROXY)) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) closed.getLocalSocketAddress()));

            assertThat(client.exchange(ServerRequest.get("/")).status()).isEqualTo(302);
        } finally {
            ProxySelector.setDefault(before);
        }
        assertThat(requests).hasSize(1);
    }

    @Test
    void readsAndUploadsShareOneConnection() throws IOException {
        serve(response(200, "pong"), false);

        client.send(ServerRequest.get("/"));
        long length = client.at(url(server.getLocalPort())).stream(
                ServerRequest.upload("/", 2, out -> out.write("ab".getBytes(UTF_8))),
                (_, body) -> body.readAllBytes().length);
        ServerResponse last = client.send(ServerRequest.get("/"));

        assertThat(length).isEqualTo(4);
        assertThat(requests.get(1)).startsWith("PUT /").endsWith("\nab");
        assertThat(last.certificates()).isNotEmpty();
        assertThat(connections).hasValue(1);
    }

    @Test
    void streamedDocumentIsReadBeforeTheResponseEnds() throws IOException {
        serve(STALLED_BODY, false);

        JsonNode first = client.stream(ServerRequest.post("/"), (_, body) -> {
            Iterator<JsonNode> documents = ServerJson.readEach(body);
            return documents.next();
        });

        assertThat(first).hasToString("{\"step\":\"a\"}");
    }

    private static ServerRequestFailed failure(ThrowingCallable request) {
        ServerRequestFailed failure = catchThrowableOfType(ServerRequestFailed.class, request);
        assertThat(failure).isNotNull();
        return failure;
    }

    private static URI url(int port) {
        return URI.create("https://127.0.0.1:" + port);
    }

    private static String response(int status, String body) {
        return "HTTP/1.1 %d X\r\nWWW-Authenticate: Basic realm=\"r\"\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(status, body.length(), body);
    }

    private void serve(String response, boolean hangsUp) {
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Socket socket = server.accept();
                    connections.incrementAndGet();
                    Thread.ofVirtual().start(() -> respond(socket, response, hangsUp));
                }
            } catch (IOException _) {
                // The test has finished.
            }
        });
    }

    private void respond(Socket socket, String response, boolean hangsUp) {
        try (socket) {
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            do {
                requests.add(readRequest(in));
                received.countDown();
                socket.getOutputStream().write(response.getBytes(UTF_8));
            } while (!hangsUp);
        } catch (IOException _) {
            disconnected.countDown();
        }
    }

    private static String readRequest(BufferedReader in) throws IOException {
        var request = new StringBuilder();
        int length = 0;
        for (String line = in.readLine(); !"".equals(line); line = in.readLine()) {
            if (line == null) {
                throw new IOException("the client has disconnected");
            }
            request.append(line).append('\n');
            if (line.startsWith("Content-Length: ")) {
                length = Integer.parseInt(line.substring("Content-Length: ".length()));
            }
        }
        for (int i = 0; i < length; i++) {
            request.append((char) in.read());
        }
        return request.toString();
    }
}
