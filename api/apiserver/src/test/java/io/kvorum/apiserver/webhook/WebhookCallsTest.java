package io.kvorum.apiserver.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.apiserver.proxy.Egress;
import io.kvorum.apiserver.proxy.ServiceBackends;
import io.kvorum.apiserver.webhook.WebhookAddress.AtUrl;
import io.kvorum.apiserver.webhook.WebhookAddress.OfService;
import io.kvorum.model.host.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

@Timeout(60)
class WebhookCallsTest {
    private static final ObjectNode QUESTION = Tree.object().put("how", "are you");
    private static final Duration SOON = Duration.ofSeconds(20);

    private final FakeClusterObjects objects = new FakeClusterObjects()
            .put(
                    KnownResources.SERVICES,
                    "{'metadata':{'name':'hook','namespace':'web'},'spec':{'ports':[{'port':443,'targetPort':9443}]}}");
    private final ServiceBackends services = new ServiceBackends(objects, new Random(1), Egress.ANY_HOST);
    private final WebhookCalls calls = new WebhookCalls(services, new Random(1));
    private FakeWebhookServer program;

    @BeforeEach
    void start(@TempDir Path directory) {
        program = new FakeWebhookServer(directory, List.of("hook.web.svc"), question -> question);
        services.start();
    }

    @AfterEach
    void stop() {
        calls.close();
        services.close();
        program.close();
    }

    private void runBehindTheService(int... ports) {
        for (int port : ports) {
            objects.put(
                    KnownResources.ENDPOINT_SLICES,
                    ("{'metadata':{'name':'hook-%1$d','namespace':'web','labels':{'kubernetes.io/service-name':'hook'}},"
                                    + "'ports':[{'port':%1$d}],'endpoints':[{'addresses':['127.0.0.1']}]}")
                            .formatted(port));
        }
    }

    private WebhookAddress service(String authorities) {
        return new WebhookAddress(new OfService("web", "hook", 443, "/check"), authorities);
    }

    @Test
    void podIsVerifiedAgainstTheServiceNameAndItsConnectionIsReused() {
        runBehindTheService(program.port());
        for (int i = 0; i < 3; i++) {
            assertThat(calls.ask(service(program.authorities()), QUESTION, SOON))
                    .isEqualTo(QUESTION);
        }
        assertThat(program.connections).hasSize(1);
    }

    @Test
    void certificateForAnotherNameIsNotTrusted(@TempDir Path directory) {
        try (var other = new FakeWebhookServer(directory, List.of("other.web.svc"), question -> question)) {
            runBehindTheService(other.port());
            assertThatThrownBy(() -> calls.ask(service(other.authorities()), QUESTION, SOON))
                    .isInstanceOf(WebhookFailure.class)
                    .hasMessageContaining("Post \"https://hook.web.svc:443/check?timeout=20s\": TLS: ");
            assertThat(other.asked).isEmpty();
        }
    }

    @Test
    void caOutsideTheBundleIsNotTrusted(@TempDir Path directory) {
        try (var other = new FakeWebhookServer(directory, List.of("hook.web.svc"), question -> question)) {
            runBehindTheService(program.port());
            assertThatThrownBy(() -> calls.ask(service(other.authorities()), QUESTION, SOON))
                    .isInstanceOf(WebhookFailure.class)
                    .hasMessageContaining("TLS: ");
        }
    }

    @Test
    void unreachablePodIsSkipped() throws Exception {
        runBehindTheService(FreePorts.port(), program.port());
        for (int i = 0; i < 8; i++) {
            assertThat(calls.ask(service(program.authorities()), QUESTION, SOON))
                    .isEqualTo(QUESTION);
        }
    }

    @Test
    void podThatIsNoLongerReadyIsNotCalled() {
        runBehindTheService(program.port());
        assertThat(calls.ask(service(program.authorities()), QUESTION, SOON)).isEqualTo(QUESTION);

        objects.remove(KnownResources.ENDPOINT_SLICES, "web", "hook-" + program.port());

        assertThatThrownBy(() -> calls.ask(service(program.authorities()), QUESTION, SOON))
                .hasMessageEndingWith("no endpoints available for service \"hook\"");
        assertThat(objects.lists()).as("slices are followed, not listed").isZero();
    }

    @ParameterizedTest
    @CsvSource({"localhost, 1", "127.0.0.1/a?, 1", "127.0.0.1, 70000"})
    void endpointWithoutAValidIpAddressAndPortIsSkipped(String address, int port) {
        objects.put(KnownResources.ENDPOINT_SLICES, """
                {'metadata':{'name':'invalid','namespace':'web','labels':{'kubernetes.io/service-name':'hook'}},
                 'ports':[{'port':%d}],'endpoints':[{'addresses':['%s']}]}""".formatted(port, address));
        assertThatThrownBy(() -> calls.ask(service(program.authorities()), QUESTION, SOON))
                .hasMessageContaining("no endpoints available");

        runBehindTheService(program.port());

        assertThat(calls.ask(service(program.authorities()), QUESTION, SOON)).isEqualTo(QUESTION);
    }

    @Test
    void errorNamesTheServiceWithoutReadyPods() {
        assertThatThrownBy(() -> calls.ask(service(program.authorities()), QUESTION, SOON))
                .isInstanceOf(WebhookFailure.class)
                .hasMessageEndingWith("no endpoints available for service \"hook\"");
    }

    @Test
    void unresponsiveWebhookTimesOut() {
        var end = new CountDownLatch(1);
        program.answer(question -> {
            try {
                assertThat(end.await(30, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
            return question;
        });
        runBehindTheService(program.port());
        long start = System.nanoTime();
        assertThatThrownBy(() -> calls.ask(service(program.authorities()), QUESTION, Duration.ofSeconds(1)))
                .isInstanceOf(WebhookFailure.class)
                .hasMessageEndingWith("no response within 1 s");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(8));
        end.countDown();
    }

    @Test
    void urlIsCalledByItsHostNameAndMustReturnJson(@TempDir Path directory) {
        try (var local = new FakeWebhookServer(directory, List.of("127.0.0.1"), question -> Tree.array())) {
            var address = new WebhookAddress(
                    new AtUrl("https://127.0.0.1:%d/check".formatted(local.port())), local.authorities());
            assertThatThrownBy(() -> calls.ask(address, QUESTION, SOON))
                    .isInstanceOf(WebhookFailure.class)
                    .hasMessageContaining("is not a JSON object");
            calls.retain(Set.of());
            local.answer(question -> question);
            assertThat(calls.ask(address, QUESTION, SOON)).isEqualTo(QUESTION);
            assertThat(local.connections).hasSize(2);
        }
    }

    @Test
    void bundleWithoutCertificatesIsReported() {
        assertThatThrownBy(() -> calls.ask(service("bm90aGluZw=="), QUESTION, SOON))
                .isInstanceOf(WebhookFailure.class)
                .hasMessage("its caBundle contains no certificate");
    }

    @Test
    void urlWithoutAValidHostIsReported() {
        var address = new WebhookAddress(new AtUrl("https://my_host/check"), program.authorities());
        assertThatThrownBy(() -> calls.ask(address, QUESTION, SOON))
                .isInstanceOf(WebhookFailure.class)
                .hasMessage("Post \"https://my_host/check?timeout=20s\": its URL has no valid host");
    }

    @Test
    void closedConnectionIsRetriedOnANewOne(@TempDir Path directory) {
        try (var first = new FakeWebhookServer(directory, List.of("hook.web.svc"), question -> question)) {
            runBehindTheService(first.port());
            assertThat(calls.ask(service(first.authorities()), QUESTION, SOON)).isEqualTo(QUESTION);
            first.restart();
            assertThat(calls.ask(service(first.authorities()), QUESTION, SOON)).isEqualTo(QUESTION);
            assertThat(first.asked).hasSize(2);
        }
    }

    @Test
    void longResponsesAreReadCompletely() {
        runBehindTheService(program.port());
        ObjectNode question = Tree.object().put("text", "x".repeat(1_500_000));
        assertThat(calls.ask(service(program.authorities()), question, SOON)).isEqualTo(question);
        program.stream();
        assertThat(calls.ask(service(program.authorities()), question, SOON)).isEqualTo(question);
        assertThat(calls.ask(service(program.authorities()), QUESTION, SOON)).isEqualTo(QUESTION);
        assertThat(program.connections).hasSize(1);
    }
}
