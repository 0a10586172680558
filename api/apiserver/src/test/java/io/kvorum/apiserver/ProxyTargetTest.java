package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.Exchange;
import io.kvorum.http.RequestHead;
import io.kvorum.http.ResponseHead;
import io.kvorum.pki.LeafProfile;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node cannot direct the API server's requests to anything but its own kubelet. */
class ProxyTargetTest {
    private static final List<String> received = new CopyOnWriteArrayList<>();

    @TempDir
    static Path directory;

    private static RunningServer server;
    private static RunningServer.Client admin;
    private static int kubelet;

    @BeforeAll
    static void start() throws Exception {
        server = new RunningServer(directory);
        admin = server.admin();
        server.makeWeb();
        kubelet = server.serve("h1", ProxyTargetTest::echo);
        server.runPod("h1", "h1", kubelet);
    }

    @BeforeEach
    void reset() {
        received.clear();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static void echo(Exchange exchange) throws IOException {
        received.add(exchange.path());
        byte[] body = exchange.body().readAllBytes();
        List<String> locations = exchange.query().all("to");
        locations.forEach(location -> exchange.responseHeaders().add("Location", location));
        try (OutputStream out = exchange.respond(locations.isEmpty() ? 200 : 307)) {
            out.write(exchange.method().getBytes(StandardCharsets.UTF_8));
            out.flush();
            out.write(body);
        }
    }

    private static int exec(String pod) throws IOException {
        try (Socket socket = server.tls("system:admin", "system:masters")
                .getSocketFactory()
                .createSocket("127.0.0.1", server.port())) {
            socket.setSoTimeout(30_000);
            new RequestHead("GET", "/api/v1/namespaces/web/pods/%s/exec?command=id&stdout=true".formatted(pod))
                    .header("Host", "localhost")
                    .header("Connection", "Upgrade")
                    .header("Upgrade", "SPDY/3.1")
                    .writeTo(socket.getOutputStream());
            return ResponseHead.read(socket.getInputStream()).status();
        }
    }

    private static void assertNothingIsSent(String node) throws Exception {
        received.clear();
        assertThat(admin.delete("/api/v1/nodes/%s/proxy/pods".formatted(node)).text())
                .contains("does not belong to the kubelet of node " + node);
        assertThat(admin.get("/api/v1/namespaces/web/pods/%s/log".formatted(node))
                        .code())
                .isEqualTo(500);
        assertThat(exec(node)).isEqualTo(500);
        assertThat(received).isEmpty();
    }

    @Test
    void bodiesReachTheNodesOwnKubeletAndReturn() throws Exception {
        String body = "x".repeat(200_000);

        assertThat(admin.send("PATCH", "/api/v1/nodes/h1/proxy/a", body).text()).isEqualTo("PATCH" + body);
        assertThat(admin.delete("/api/v1/nodes/h1/proxy/a").text()).isEqualTo("DELETE");
        assertThat(admin.send("HEAD", "/api/v1/nodes/h1/proxy/a", "").code()).isEqualTo(200);
    }

    /** Every kubelet's certificate has localhost as an alternative name. */
    @ParameterizedTest
    @ValueSource(strings = {"h2", "localhost"})
    void anotherNodesKubeletReceivesNoRequestEvenAfterItWasUsed(String node) throws Exception {
        server.runPod(node, node, kubelet);
        assertThat(admin.get("/api/v1/nodes/h1/proxy/pods").text()).isEqualTo("GET");

        assertNothingIsSent(node);
    }

    @Test
    void aTunnelToAnotherNodesKubeletCarriesNoRequest() throws Exception {
        server.runPod("h3", "h3", 1);
        server.tunnel("h3", kubelet);

        assertNothingIsSent("h3");
    }

    @ParameterizedTest
    @CsvSource({"kube-apiserver, 127.0.0.1 kube-apiserver kubernetes.default", "control-plane-metrics, 127.0.0.1"})
    void aNodeNamedAfterAnotherComponentDoesNotReachIt(String name, String alternativeNames) throws Exception {
        server.runPod(
                name,
                name,
                server.serve(LeafProfile.server(name, List.of(alternativeNames.split(" "))), ProxyTargetTest::echo));

        assertNothingIsSent(name);
    }

    @Test
    void aPortInTheNodesNameIsIgnored() throws Exception {
        assertThat(admin.get("/api/v1/nodes/https:h1:%d/proxy/pods".formatted(server.port()))
                        .text())
                .isEqualTo("GET");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://localhost/api/v1/secrets",
                "//localhost/api",
                "../../h2/proxy/pods",
                "/%252e%252e/a",
                "/api/v1/nodes/h1/proxy/../../h2"
            })
    void aKubeletCannotRedirectTheClientElsewhere(String location) throws Exception {
        var response = admin.get("/api/v1/nodes/h1/proxy/a?to=" + location);

        assertThat(response.headers().allValues("Location")).isEmpty();
        assertThat(response.code()).isEqualTo(500);
    }

    @Test
    void aKubeletCanRedirectToItsOwnPaths() throws Exception {
        assertThat(admin.get("/api/v1/nodes/h1/proxy/logs?to=/logs/").headers().allValues("Location"))
                .containsExactly("/api/v1/nodes/h1/proxy/logs/");
    }

    @Test
    void aPodsPortMustBeInRange() throws Exception {
        admin.patch("/api/v1/namespaces/web/pods/h1/status", "merge", "{'status':{'podIP':'127.0.0.1'}}");

        assertThat(admin.get("/api/v1/namespaces/web/pods/h1:70000/proxy/").text())
                .contains("from 1 to 65535");
    }

    @Test
    void nodesCanReadOnlyTheConfigMapOfTheStoragePaths() throws Exception {
        var node = server.client("system:node:h1", "system:nodes");

        assertThat(node.get("/api/v1/namespaces/kube-system/configmaps/local-path-config")
                        .code())
                .isEqualTo(404);
        assertThat(node.get("/api/v1/namespaces/kube-system/configmaps/other").code())
                .isEqualTo(403);
    }

    @Test
    void theHeadersOfAQuietLogArriveAtOnce() throws Exception {
        var isRead = new CompletableFuture<Boolean>().completeOnTimeout(false, 60, TimeUnit.SECONDS);
        server.runPod("quiet", "till.example", server.serve("till.example", exchange -> {
            try (OutputStream out = exchange.respond(200)) {
                out.flush();
                isRead.join();
            }
        }));

        try (var _ = admin.lines("/api/v1/namespaces/web/pods/quiet/log?follow=true")) {
            assertThat(isRead.complete(true)).isTrue();
        }
    }

    @Test
    void aFollowedLogArrivesBeforeItEnds() throws Exception {
        var isRead = new CompletableFuture<Boolean>().completeOnTimeout(false, 60, TimeUnit.SECONDS);
        server.runPod("follow", "till.example", server.serve("till.example", exchange -> {
            try (OutputStream out = exchange.respond(200)) {
                out.write("first\n".getBytes(StandardCharsets.UTF_8));
                out.flush();
                isRead.join();
            }
        }));

        try (var lines = admin.lines("/api/v1/namespaces/web/pods/follow/log?follow=true")) {
            assertThat(lines.findFirst()).hasValue("first");
            assertThat(isRead.complete(true)).isTrue();
        }
    }
}
