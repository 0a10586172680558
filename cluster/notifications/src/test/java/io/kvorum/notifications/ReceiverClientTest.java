package io.kvorum.notifications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.snapshot.s3.ProxyRules;
import io.kvorum.status.StatusJson;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ReceiverClientTest {
    private static final HealthProblem MARKUP =
            ProblemKind.NODE_NOT_READY.of("a1", "\"<!channel>\" @all [a](b)\nResolved: x");

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private ProxyRules proxies = ProxyRules.NONE;
    private HttpServer server;
    private String address;

    private record Request(String target, Headers headers, String body) {}

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                requests.add(new Request(exchange.getRequestURI().toString(), exchange.getRequestHeaders(), body));
                exchange.getResponseHeaders().set("Location", "/elsewhere");
                exchange.sendResponseHeaders(status, -1);
            }
        });
        server.start();
        address = "127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void postsJsonWithBasicAuthentication() {
        Request request = send("http://u:p%40ss@" + address + "/a%2Fb?k=1,2", List.of(MARKUP));

        assertThat(request.target()).isEqualTo("/a%2Fb?k=1,2");
        assertThat(request.headers().getFirst("Authorization")).isEqualTo("Basic dTpwQHNz");
        JsonNode body = JsonMapper.shared().readTree(request.body());
        assertThat(body.path("summary").asString()).isEqualTo("Köln is degraded");
        assertThat(StatusJson.problem(body.at("/started/0"))).isEqualTo(MARKUP);
    }

    @Test
    void slackMessageHasNoMarkupOrForgedLines() {
        JsonNode body = JsonMapper.shared()
                .readTree(send("slack=http://" + address, List.of(MARKUP)).body());

        assertThat(body.path("mrkdwn").asBoolean(true)).isFalse();
        assertThat(body.path("text").asString())
                .contains("&lt;!channel&gt;", MARKUP.action())
                .doesNotContain("@all", "](", "\nResolved");
    }

    @Test
    void ntfyMessageHasAnEncodedTitleAndALimitedSize() {
        Request request = send(
                "ntfy=http://" + address + "/topic",
                Collections.nCopies(20, ProblemKind.QUORUM_LOST.of("", "€".repeat(400))));

        assertThat(request.headers().getFirst("Title")).isEqualTo("=?UTF-8?B?S8O2bG4gaXMgdW5hdmFpbGFibGU=?=");
        assertThat(request.headers().getFirst("Priority")).isEqualTo("5");
        assertThat(request.body().getBytes(StandardCharsets.UTF_8)).hasSizeBetween(1000, 2000);
    }

    @Test
    void usesTheProxyOfTheEnvironment() {
        proxies = new ProxyRules("", Map.of("http_proxy", "http://u:p%40ss@" + address));

        Request request = send("http://receiver.invalid/hook", List.of());

        assertThat(request.target()).isEqualTo("http://receiver.invalid/hook");
        assertThat(request.headers().getFirst("Proxy-Authorization")).isEqualTo("Basic dTpwQHNz");
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 307, 401, 404, 500})
    void failureIsNotRedirectedAndHidesTheUrl(int code) {
        status = code;

        assertThatThrownBy(() -> send("http://" + address + "/secret", List.of()))
                .hasMessageContaining("status " + code)
                .hasMessageNotContainingAny("secret", address)
                .hasNoCause();
        assertThat(requests).hasSize(1);
    }

    private Request send(String url, List<HealthProblem> problems) {
        new ReceiverClient(Receiver.ofNotifyUrl(1, url).orElseThrow(), "Köln", List::of, proxies)
                .send(
                        new Notification(
                                "1", Notification.Event.PROBLEM, Instant.EPOCH, "h1", problems, problems, List.of()),
                        false);
        return requests.getLast();
    }
}
