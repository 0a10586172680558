package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.RunningServer.Answer;
import io.kvorum.http.Exchange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
class AggregationTest {
    @TempDir
    static Path directory;

    @AutoClose
    private static RunningServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
    }

    private static void echo(Exchange exchange, BlockingQueue<String> asked) throws IOException {
        StringBuilder heard = new StringBuilder(exchange.method())
                .append(' ')
                .append(exchange.rawPath())
                .append('?')
                .append(exchange.rawQuery())
                .append('\n');
        exchange.requestHeaders()
                .forEach((name, value) -> heard.append("%s: %s%n".formatted(name.toLowerCase(Locale.ROOT), value)));
        heard.append(new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8));
        if (exchange.path().contains("/things")) {
            asked.add(heard.toString());
        }
        exchange.respond(201, "application/json", "{\"made\":true}".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aRequestReachesTheServiceWithTheCallersName() throws Exception {
        var asked = new LinkedBlockingQueue<String>();
        try (var foreign = new FakeExtensionServer(server, directory, "named", exchange -> echo(exchange, asked))) {
            foreign.register("named.test", "v1");
            awaitCode("/apis/named.test/v1", 201);
            grant("carol", "named.test");
            asked.clear();

            Answer answer = server.client("carol", "team a")
                    .send(
                            "POST",
                            "/apis/named.test/v1/namespaces/web/things?dryRun=All&x=a%2Fb",
                            "{'a':1}",
                            "X-Remote-User",
                            "system:admin",
                            "X-Remote-Group",
                            "system:masters",
                            "X-Remote-Extra-Scopes",
                            "all");

            assertThat(answer.code()).isEqualTo(201);
            assertThat(answer.text()).isEqualTo("{\"made\":true}");
            assertThat(asked.poll(5, TimeUnit.SECONDS))
                    .startsWith("POST /apis/named.test/v1/namespaces/web/things?dryRun=All&x=a%2Fb\n")
                    .contains(
                            "x-remote-user: carol\n",
                            "x-remote-group: team a\n",
                            "x-remote-group: system:authenticated\n")
                    .doesNotContain("system:admin", "system:masters", "scopes")
                    .endsWith("{\"a\":1}");
        }
    }

    @Test
    void unauthorizedRequestIsRejectedBeforeProxying() throws Exception {
        var asked = new LinkedBlockingQueue<String>();
        try (var foreign = new FakeExtensionServer(server, directory, "guarded", exchange -> echo(exchange, asked))) {
            foreign.register("guarded.test", "v1");
            awaitCode("/apis/guarded.test/v1", 201);
            assertThat(server.client("mallory")
                            .get("/apis/guarded.test/v1/things")
                            .at("/message")
                            .asString())
                    .isEqualTo("things.guarded.test is forbidden: User \"mallory\" cannot list resource \"things\" "
                            + "in API group \"guarded.test\" at the cluster scope");
            assertThat(asked).isEmpty();
        }
    }

    @Test
    void serverWithWrongCertificateIsNotTrusted() throws Exception {
        var asked = new LinkedBlockingQueue<String>();
        try (var foreign = new FakeExtensionServer(
                server, directory, "impostor", "other.kube-system.svc", exchange -> echo(exchange, asked))) {
            foreign.register("impostor.test", "v1");
            awaitCode("/apis/impostor.test/v1", 503);
            assertThat(message("/apis/impostor.test/v1/things"))
                    .startsWith("APIService v1.impostor.test is not available: 127.0.0.1:")
                    .contains("the certificate is not valid for impostor.kube-system.svc");
            assertThat(asked).isEmpty();

            FakeExtensionServer.register(server, "impostor", "impostor.test", "v2", "'insecureSkipTLSVerify':true");
            awaitCode("/apis/impostor.test/v2/things", 201);
            FakeExtensionServer.register(server, "impostor", "impostor.test", "v3", "'versionPriority':1");
            awaitCode("/apis/impostor.test/v3/things", 503);
        }
    }

    @Test
    void watchIsStreamedWithoutBuffering() throws Exception {
        var go = new LinkedBlockingQueue<String>();
        try (var foreign = new FakeExtensionServer(server, directory, "watched", exchange -> {
            if (!exchange.path().endsWith("/things")) {
                exchange.respond(200, "application/json", new byte[0]);
                return;
            }
            exchange.responseHeaders().set("Content-Type", "application/json");
            try (OutputStream out = exchange.respond(200)) {
                out.flush();
                for (String event = go.take(); !event.isEmpty(); event = go.take()) {
                    out.write((event + "\n").getBytes(StandardCharsets.UTF_8));
                    out.flush();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        })) {
            foreign.register("watched.test", "v1");
            awaitCode("/apis/watched.test/v1", 200);
            InputStream body = server.admin().stream("/apis/watched.test/v1/things?watch=true")
                    .body();
            go.add("first");
            try (BufferedReader events = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
                assertThat(events.readLine()).isEqualTo("first");
                go.add("second");
                assertThat(events.readLine()).isEqualTo("second");
                go.add("");
                assertThat(events.readLine()).isNull();
            }
        }
    }

    @Test
    void upgradedConnectionIsProxiedUnchanged() throws Exception {
        try (var foreign = new FakeExtensionServer(server, directory, "console", exchange -> {
            if (exchange.requestHeaders().first("Upgrade").isEmpty()) {
                exchange.respond(200, "application/json", new byte[0]);
                return;
            }
            exchange.responseHeaders()
                    .set("Connection", "Upgrade")
                    .set("Upgrade", "websocket")
                    .set(
                            "X-Seen",
                            exchange.requestHeaders().first("X-Remote-User").orElse("nobody"));
            try (Exchange.Duplex duplex = exchange.upgrade()) {
                duplex.input().transferTo(duplex.output());
                duplex.output().close();
            }
        })) {
            foreign.register("console.test", "v1");
            awaitCode("/apis/console.test/v1", 200);
            try (SSLSocket socket = (SSLSocket) server.tls("system:admin", "system:masters")
                    .getSocketFactory()
                    .createSocket("127.0.0.1", server.port())) {
                socket.setSoTimeout(20_000);
                OutputStream out = socket.getOutputStream();
                String head = """
                        GET /apis/console.test/v1/namespaces/web/machines/m/console HTTP/1.1
                        Host: x
                        Connection: Upgrade
                        Upgrade: websocket

                        """;
                out.write(head.replace("\n", "\r\n").getBytes(StandardCharsets.US_ASCII));
                InputStream in = socket.getInputStream();
                assertThat(ApiServerTest.head(in))
                        .startsWith("HTTP/1.1 101")
                        .containsIgnoringCase("X-Seen: system:admin");
                out.write("echo".getBytes(StandardCharsets.US_ASCII));
                assertThat(in.readNBytes(4)).asString().isEqualTo("echo");
            }
        }
    }

    @Test
    void unavailableApiFailsImmediately() throws Exception {
        var asked = new LinkedBlockingQueue<String>();
        var foreign = new FakeExtensionServer(server, directory, "leaving", exchange -> echo(exchange, asked));
        foreign.register("leaving.test", "v1");
        awaitCode("/apis/leaving.test/v1", 201);

        foreign.close();
        awaitCode("/apis/leaving.test/v1", 503);
        assertThat(message("/apis/leaving.test/v1/things"))
                .startsWith("APIService v1.leaving.test is not available: 127.0.0.1:");

        foreign.leave();
        awaitMessage(
                "/apis/leaving.test/v1/things",
                "APIService v1.leaving.test is not available: no endpoints available for service \"leaving\"");
        Scrape scrape = Scrape.of(server);
        assertThat(scrape.sum("apiserver_request_terminations_total", "component=aggregator", "code=503"))
                .isPositive();
        assertThat(scrape.series("apiserver_request_total", "code=503")).isEmpty();
    }

    @Test
    void discoveryDoesNotWaitLongForAServerThatHangs() throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            FakeExtensionServer.placeBehind(server, "silent", silent.getLocalPort());
            FakeExtensionServer.register(server, "silent", "silent.test", "v1", "'insecureSkipTLSVerify':true");
            awaitCode("/apis/silent.test/v1", 503);
            RunningServer.Client admin = server.admin();
            long start = System.nanoTime();
            for (int i = 0; i < 10; i++) {
                assertThat(admin.get("/apis/silent.test/v1").code()).isEqualTo(503);
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(20));
        }
    }

    private static void grant(String user, String group) throws Exception {
        String rbac = "/apis/rbac.authorization.k8s.io/v1/";
        server.admin()
                .post(
                        rbac + "clusterroles",
                        ("{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'ClusterRole','metadata':{'name':'%s'},"
                                        + "'rules':[{'apiGroups':['%s'],'resources':['*'],'verbs':['*']}]}")
                                .formatted(group, group));
        server.admin()
                .post(
                        rbac + "clusterrolebindings",
                        ("{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'ClusterRoleBinding','metadata':{'name':'%s'},"
                                        + "'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'%s'},"
                                        + "'subjects':[{'apiGroup':'rbac.authorization.k8s.io','kind':'User','name':'%s'}]}")
                                .formatted(group, group, user));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (server.client(user).get("/apis/" + group + "/v1/things").code() == 403) {
            assertThat(System.nanoTime()).as("no right in time").isLessThan(deadline);
        }
    }

    private static String message(String path) throws Exception {
        Answer answer = server.admin().get(path);
        assertThat(answer.code()).as(answer.text()).isEqualTo(503);
        return answer.at("/message").asString();
    }

    private static void awaitMessage(String path, String wanted) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!message(path).equals(wanted)) {
            assertThat(System.nanoTime()).as(message(path)).isLessThan(deadline);
        }
    }

    private static void awaitCode(String path, int code) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        for (Answer answer = server.admin().get(path);
                answer.code() != code;
                answer = server.admin().get(path)) {
            assertThat(System.nanoTime()).as(answer.text()).isLessThan(deadline);
        }
    }
}
