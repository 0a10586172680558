package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.share.ClientKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a listener for eight connections, on which the query parameter {@code user} authenticates a request. */
@Timeout(60)
class ClientLimitsTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofMillis(500);
    private static final int REQUEST_BYTES = 1 << 20;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final BlockingQueue<String> aborted = new LinkedBlockingQueue<>();
    private TestCa ca;
    private int port;

    @BeforeEach
    void createCa() throws Exception {
        ca = new TestCa("test-ca");
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"handshake", "headers", "/ping", "/ping?user=shop", "/watch", "/flood"})
    void surplusConnectionsReplaceTheOldestOfTheSameClient(String use) throws Exception {
        start(NEVER, NEVER, NEVER);
        Socket established = connect();
        get(established, "/ping?user=web");
        List<Socket> surplus = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            SSLSocket socket = connect();
            surplus.add(socket);
            switch (use) {
                case "handshake" -> socket.startHandshake();
                case "headers" -> send(socket, "GET / HTTP/1.1\r\nX: ");
                default -> get(socket, use);
            }
        }

        assertThat(isClosed(surplus.getFirst())).isTrue();
        assertThat(get(established, "/ping?user=web")).startsWith("HTTP/1.1 200");
        assertThat(get(connect(), "/ping?user=new")).startsWith("HTTP/1.1 200");
    }

    @Test
    void silentConnectionsDoNotDisplaceAJoiningNodeAtTheSameAddress() throws Exception {
        start(NEVER, NEVER, NEVER);
        Socket joining = connect();
        get(joining, "/ping");

        try (Selector closures = Selector.open()) {
            for (int i = 0; i < 12; i++) {
                SocketChannel silent = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
                resources.add(silent);
                silent.configureBlocking(false).register(closures, SelectionKey.OP_READ);
            }
            // Waits until only the four unauthenticated slots are in use. The server registers connections
            // in any order, so late ones could displace the next client before it sends anything.
            for (int open = 13; open > 4; ) {
                int closed = closures.select(SelectionKey::cancel, 30_000);
                assertThat(closed).isPositive();
                open -= closed;
            }
        }

        assertThat(get(connect(), "/ping")).startsWith("HTTP/1.1 200");
        assertThat(get(joining, "/ping")).startsWith("HTTP/1.1 200");
    }

    @Test
    void silentConnectionIsClosed() throws Exception {
        start(SOON, NEVER, NEVER);

        try (var silent = new Socket("127.0.0.1", port)) {
            silent.setSoTimeout(30_000);
            assertThat(isClosed(silent)).isTrue();
        }
    }

    @Test
    void trickledHandshakeIsClosed() throws Exception {
        start(SOON, SOON, NEVER);

        try (var socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write(new byte[] {22, 3, 1, 32, 0}); // the header of a TLS record of 8 KiB
            assertThatThrownBy(() -> trickle(socket)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void stalledStreamsAndTrickledHeadersEndButQuietAndPausedStreamsContinue() throws Exception {
        start(Duration.ofSeconds(5), SOON, SOON);
        HttpClient shared = client(HttpClient.Version.HTTP_2);
        open(shared, "/watch?user=quiet");
        open(client(HttpClient.Version.HTTP_2), "/log?user=paused");
        open(shared, "/flood?user=quiet");
        get(connect(), "/flood?user=http1");
        get(connect(), "/upgrade?user=upgraded");
        Socket trickling = connect();
        get(trickling, "/ping?user=shop");
        send(trickling, "GET / HTTP/1.1\r\nX: ");

        assertThatThrownBy(() -> trickle(trickling)).isInstanceOf(IOException.class);
        assertThat(List.of(aborted.take(), aborted.take(), aborted.take()))
                .containsExactlyInAnyOrder("/flood quiet", "/flood http1", "/upgrade upgraded");
        assertThat(open(shared, "/ping?user=quiet")).isEqualTo(200);
        assertThat(aborted).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void clientWithTheMostStreamsLosesOneToAnotherClient(HttpClient.Version version) throws Exception {
        start(NEVER, NEVER, NEVER);
        HttpClient shop = client(version);
        int streams = 0;
        while (open(shop, "/watch?user=shop") == 200) {
            streams++;
        }
        assertThat(streams).isGreaterThanOrEqualTo(version == HttpClient.Version.HTTP_2 ? 40 : 8);
        assertThat(aborted).isEmpty();

        assertThat(open(client(version), "/watch?user=web")).isEqualTo(200);
        assertThat(aborted.take()).isEqualTo("/watch shop");
        assertThat(open(shop, "/watch?user=shop")).isEqualTo(429);
    }

    @Test
    void connectionsAreClosedByTheirCertificate() throws Exception {
        JettyListener listener = start(NEVER, NEVER, NEVER);
        Socket other = connect();
        get(other, "/ping");
        var tls = ca.clientContext(ca.issue("CN=node").keyManager());
        try (Socket node = tls.getSocketFactory().createSocket("127.0.0.1", port)) {
            get(node, "/upgrade");

            assertThat(listener.closeConnections(
                            each -> !each.peerCertificates().isEmpty()))
                    .isEqualTo(1);

            assertThat(isClosed(node)).isTrue();
            assertThat(get(other, "/ping")).startsWith("HTTP/1.1 200");
        }
    }

    private JettyListener start(Duration firstByte, Duration firstRequest, Duration checkInterval) throws Exception {
        var listener = new JettyListener(
                new HttpConfig(List.of(new InetSocketAddress("127.0.0.1", 0)), 1024, 65_536, NEVER, 8, 1024),
                new Tls(ca.issue("CN=server").keyManager(), ca.trust(), Tls.ClientCertificates.WANTED),
                this::serve,
                new ClientLimits(firstByte, firstRequest, checkInterval, REQUEST_BYTES));
        listener.start();
        resources.add(() -> listener.stop(Duration.ZERO));
        port = listener.addresses().getFirst().getPort();
        return listener;
    }

    private void serve(Exchange exchange) throws IOException {
        ClientRequest request = exchange.clientRequest().orElseThrow();
        String user = exchange.query().first("user").orElse("");
        boolean isAdmitted = user.isEmpty() || request.authenticated(ClientKey.ofUser(user));
        if (!isAdmitted || exchange.path().equals("/ping")) {
            exchange.respond(isAdmitted ? 200 : 429).close();
            return;
        }
        if (exchange.path().equals("/log")) {
            request.allowPauses();
        }
        try {
            OutputStream out =
                    exchange.path().equals("/upgrade") ? exchange.upgrade().output() : exchange.respond(200);
            out.flush();
            while (!exchange.path().equals("/watch")) {
                out.write(new byte[8192]);
                out.flush();
            }
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            aborted.add(exchange.path() + " " + user);
        }
    }

    private HttpClient client(HttpClient.Version version) throws Exception {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(ca.clientContext())
                .version(version)
                .build();
        resources.add(client::shutdownNow);
        return client;
    }

    /** Returns the status, and leaves the body unread. */
    private int open(HttpClient client, String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path));
        HttpResponse<InputStream> response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        resources.add(response.body());
        return response.statusCode();
    }

    private SSLSocket connect() throws Exception {
        var socket = (SSLSocket) ca.clientContext().getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(30_000);
        resources.add(socket);
        return socket;
    }

    private static String get(Socket socket, String path) throws IOException {
        send(socket, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).isNotNegative();
            head.append((char) next);
        }
        return head.toString();
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Sends ten bytes per second for up to 40 s. */
    private static void trickle(Socket socket) throws IOException {
        socket.setSoTimeout(100);
        for (int i = 0; i < 400; i++) {
            send(socket, "x");
            if (isClosed(socket)) {
                throw new IOException("closed by the server");
            }
        }
    }

    private static boolean isClosed(Socket socket) {
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }
}
