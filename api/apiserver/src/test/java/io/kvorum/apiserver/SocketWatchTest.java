package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests watches over WebSocket, as the fabric8 client requests them, with the JDK's client. */
class SocketWatchTest {
    private static final String MAPS = "/api/v1/namespaces/sockets/configmaps";

    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        server.admin()
                .post("/api/v1/namespaces", "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'sockets'}}");
    }

    private static void create(String name) throws Exception {
        assertThat(server.admin()
                        .post(MAPS, "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s'}}".formatted(name))
                        .code())
                .isEqualTo(201);
    }

    /** Records complete messages, and the close. */
    private static final class Seen implements WebSocket.Listener {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        private final CompletableFuture<Integer> end = new CompletableFuture<>();
        private final StringBuilder part = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean isLast) {
            part.append(data);
            if (isLast) {
                events.add(part.toString());
                part.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int reason, String text) {
            end.complete(reason);
            return null;
        }

        String next() throws InterruptedException {
            String event = events.poll(20, TimeUnit.SECONDS);
            assertThat(event).as("an event").isNotNull();
            return event;
        }
    }

    private static WebSocket open(Seen seen, String pathAndQuery) {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(server.tls("system:admin", "system:masters"))
                .build();
        return client.newWebSocketBuilder()
                .buildAsync(URI.create("wss://127.0.0.1:" + server.port() + pathAndQuery), seen)
                .join();
    }

    @Test
    void eachEventOfAWatchIsAMessage() throws Exception {
        create("first");
        var seen = new Seen();
        WebSocket socket = open(seen, MAPS + "?watch=true");
        assertThat(seen.next()).startsWith("{\"type\":\"ADDED\"").contains("\"name\":\"first\"");

        create("second");

        assertThat(seen.next()).startsWith("{\"type\":\"ADDED\"").contains("\"name\":\"second\"");
        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        assertThat(seen.end.get(20, TimeUnit.SECONDS)).isEqualTo(WebSocket.NORMAL_CLOSURE);
    }

    @Test
    void finishedWatchSendsACloseFrame() throws Exception {
        var seen = new Seen();
        open(seen, MAPS + "?watch=true&timeoutSeconds=1");

        assertThat(seen.end.get(20, TimeUnit.SECONDS)).isEqualTo(WebSocket.NORMAL_CLOSURE);
    }

    @Test
    void unauthorizedWatchIsNotUpgraded() {
        HttpClient client =
                HttpClient.newBuilder().sslContext(server.tls("nobody")).build();
        assertThatThrownBy(() -> client.newWebSocketBuilder()
                        .buildAsync(URI.create("wss://127.0.0.1:" + server.port() + MAPS + "?watch=true"), new Seen())
                        .join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        e -> assertThat(e.getResponse().statusCode()).isEqualTo(403));
    }
}
