package io.kvorum.kubelet.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HTTPHeader;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.LifecycleHandlerBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.TCPSocketAction;
import io.kvorum.cri.CriClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksTest {
    private static final String ADDRESS = "127.0.0.1";

    private final AtomicReference<Headers> asked = new AtomicReference<>();
    private HttpServer server;
    private CriClient cri;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cri = new CriClient(directory.resolve("none"));
        server = HttpServer.create(new InetSocketAddress(ADDRESS, 0), 0);
        server.createContext("/ready", exchange -> {
            asked.set(exchange.getRequestHeaders());
            exchange.sendResponseHeaders(exchange.getRequestURI().getQuery() == null ? 500 : 200, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        cri.close();
    }

    private void redirect(String path, String location) {
        server.createContext(path, exchange -> {
            exchange.getResponseHeaders().set("Location", location);
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
    }

    private CheckOutcome check(Probe probe) {
        return new Checks(cri).run(probe, new Checks.Subject(new Container(), "c", ADDRESS));
    }

    private CheckOutcome get(String path, HTTPHeader... headers) {
        return check(new ProbeBuilder()
                .withTimeoutSeconds(10)
                .withNewHttpGet()
                .withPath(path)
                .withPort(new IntOrString(server.getAddress().getPort()))
                .withHttpHeaders(headers)
                .endHttpGet()
                .build());
    }

    @Test
    void aRedirectToTheSameHostIsFollowed() {
        redirect("/relative", "/ready");
        redirect("/far/away", "../ready?a=1");
        redirect(
                "/absolute",
                "http://%s:%d/ready".formatted(ADDRESS, server.getAddress().getPort()));

        assertThat(get("/relative").message()).isEqualTo("HTTP probe failed with statuscode: 500");
        assertThat(get("/absolute").healthy()).isFalse();
        assertThat(get("/far/away")).isEqualTo(CheckOutcome.HEALTHY);
    }

    @Test
    void aRedirectToAnotherHostWarnsAndALoopFails() {
        redirect("/elsewhere", "http://192.0.2.1/");
        redirect("/round", "/round");

        assertThat(get("/elsewhere")).isEqualTo(CheckOutcome.warning("Probe terminated redirects, Response body: "));
        assertThat(get("/round")).isEqualTo(CheckOutcome.unhealthy("Get \"/round\": stopped after 10 redirects"));
    }

    @Test
    void aProbesHeadersReplaceTheDefaults() {
        get("/ready");
        assertThat(asked.get().get("Accept")).containsExactly("*/*");
        assertThat(asked.get().getFirst("User-Agent")).startsWith("kube-probe/");

        get("/ready", new HTTPHeader("accept", "text/plain"), new HTTPHeader("User-Agent", ""));
        assertThat(asked.get().get("Accept")).containsExactly("text/plain");
        assertThat(asked.get()).doesNotContainKey("User-agent");
    }

    @Test
    void anEndlessResponseTimesOut() throws IOException {
        try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getByName(ADDRESS))) {
            Thread.ofVirtual().start(() -> trickle(slow));
            CheckOutcome outcome = check(new ProbeBuilder()
                    .withTimeoutSeconds(1)
                    .withNewHttpGet()
                    .withPort(new IntOrString(slow.getLocalPort()))
                    .endHttpGet()
                    .build());

            assertThat(outcome.healthy()).isFalse();
        }
    }

    /** Sends one byte at a time until the client disconnects. */
    private static void trickle(ServerSocket listener) {
        try (Socket caller = listener.accept()) {
            while (true) {
                caller.getOutputStream().write('H');
                java.util.concurrent.locks.LockSupport.parkNanos(
                        Duration.ofMillis(50).toNanos());
            }
        } catch (IOException gone) {
            // the caller gave up
        }
    }

    @Test
    void aTcpProbeWithoutAHostConnectsToThePod() {
        int port = server.getAddress().getPort();
        Checks.Subject elsewhere = new Checks.Subject(new Container(), "c", "127.0.0.77");
        Probe probe = new ProbeBuilder()
                .withTcpSocket(new TCPSocketAction("", new IntOrString(port)))
                .build();

        assertThat(check(probe).healthy()).isTrue();
        assertThat(new Checks(cri).run(probe, elsewhere).message()).contains("127.0.0.77:" + port);
    }

    @Test
    void tcpSocketIsNotSupportedAsAHook() throws InterruptedException {
        LifecycleHandler hook = new LifecycleHandlerBuilder()
                .withTcpSocket(new TCPSocketAction("", new IntOrString(80)))
                .build();

        CheckOutcome outcome =
                new Checks(cri).run(hook, new Checks.Subject(new Container(), "c", ADDRESS), Optional.empty());

        assertThat(outcome)
                .isEqualTo(CheckOutcome.unhealthy("tcpSocket is not supported in hooks; use exec, httpGet or sleep"));
    }
}
