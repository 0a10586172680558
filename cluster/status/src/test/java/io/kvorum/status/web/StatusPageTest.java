package io.kvorum.status.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import io.kvorum.http.RequestAudit;
import io.kvorum.model.Revision;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.health.ProblemScope;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.monitor.HealthHistory;
import io.kvorum.store.StoreStatus;
import io.kvorum.supervisor.SupervisorCaller;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the authentication, authorization and limits of the status page's routes. */
class StatusPageTest {
    private static final String TOKEN = "Bearer secret";
    private static final String LINK = "/v1-k3s/status-link";
    private static final String DATA = StatusPage.PATH + "/data";
    private static final String SESSION = StatusPage.PATH + "/session";

    private volatile Instant now = Instant.parse("2026-01-01T12:00:00Z");
    private final List<String> auditedUsers = new CopyOnWriteArrayList<>();
    private volatile List<HealthProblem> problems = List.of(
            ProblemKind.WORKLOAD_UNAVAILABLE.of("StatefulSet/shop/ledger", "ledger is down"),
            ProblemKind.WORKLOAD_AT_RISK.of("StatefulSet/shop/ledger", "ledger is at risk"),
            ProblemKind.PODS_AWAIT_QUORUM.of("n0", "ledger-0 waits"));
    private final FakeApi api = new FakeApi();
    private final StatusPage page = new StatusPage(
            URI.create("https://10.0.0.1:6443"),
            new StatusPage.Sources(
                    api,
                    LocalCall.to(api, List.of()),
                    this::status,
                    new HealthHistory(Path.of("missing")),
                    new Sampler(
                            () -> new StoreStatus(Revision.ZERO, Revision.ZERO, null, now),
                            new PrometheusRegistry(),
                            () -> now)),
            () -> now);

    private record Response(int status, Headers headers, String text) {
        JsonNode json() {
            return JsonMapper.shared().readTree(text);
        }
    }

    @BeforeEach
    void allowThePage() {
        api.permissions.add(StatusPage.PATH);
    }

    @Test
    void documentIsPublicAndAllowsOnlyItsOwnScript() throws IOException {
        Response document = send("GET", StatusPage.PATH, "");

        assertThat(document.text()).contains("async function poll").doesNotContain("innerHTML", " src=");
        assertThat(document.headers().first("Content-Security-Policy").orElseThrow())
                .contains("default-src 'none'; script-src 'sha256-", "trusted-types 'none'")
                .doesNotContain("unsafe");
    }

    @Test
    void requestsWithoutValidCredentialsAreRejected() throws IOException {
        for (String authorization : List.of("", "Bearer wrong", "StatusSession wrong", "StatusLink wrong")) {
            assertThat(send("GET", DATA, authorization).status()).isEqualTo(401);
            assertThat(send("POST", LINK, authorization).status()).isEqualTo(401);
            assertThat(send("POST", SESSION, authorization).status()).isEqualTo(401);
        }
    }

    @Test
    void eachAuthenticatedRequestIsReportedToTheAuditLog() throws IOException {
        String session = session();
        auditedUsers.clear();

        send("GET", DATA, session);
        send("GET", DATA, "Bearer wrong");
        send("DELETE", SESSION, session);
        api.permissions.clear();
        send("POST", LINK, TOKEN);

        assertThat(auditedUsers).containsExactly("alice", "alice", "alice");
    }

    @Test
    void signInLinkWorksOnlyOnce() throws IOException {
        String code = code();

        assertThat(send("GET", DATA, code).status()).isEqualTo(401);
        assertThat(send("POST", SESSION, code).status()).isEqualTo(200);
        assertThat(send("POST", SESSION, code).status()).isEqualTo(401);
    }

    @Test
    void linksAndSessionsExpire() throws IOException {
        String code = code();
        String session = session();

        now = now.plus(Sessions.LINK_LIFETIME);
        assertThat(send("POST", SESSION, code).status()).isEqualTo(401);
        assertThat(send("GET", DATA, session).status()).isEqualTo(200);
        now = now.plus(Sessions.SESSION_LIFETIME);
        assertThat(send("GET", DATA, session).status()).isEqualTo(401);
    }

    @Test
    void sessionCannotExtendItself() throws IOException {
        String session = session();

        assertThat(send("POST", LINK, session).status()).isEqualTo(401);
        assertThat(send("POST", SESSION, session).status()).isEqualTo(401);
    }

    @Test
    void signingOutEndsTheSession() throws IOException {
        String session = session();

        assertThat(send("DELETE", SESSION, session).status()).isEqualTo(204);
        assertThat(send("GET", DATA, session).status()).isEqualTo(401);
    }

    @Test
    void sessionEndsWithItsPermissionOrItsToken() throws IOException {
        String session = session();

        api.permissions.clear();
        assertThat(send("GET", DATA, session).status()).isEqualTo(403);
        api.isTokenValid = false;
        assertThat(send("GET", DATA, session).status()).isEqualTo(401);
    }

    @Test
    void failedAuthorizerGrantsNothing() throws IOException {
        api.isAuthorizerWorking = false;

        assertThat(send("GET", DATA, TOKEN).status()).isEqualTo(503);
    }

    @Test
    void oldestLinkIsDroppedWhenTheTableIsFull() throws IOException {
        String oldest = code();
        String second = code();
        for (int i = 1; i < Grants.CAPACITY; i++) {
            code();
        }

        assertThat(send("POST", SESSION, oldest).status()).isEqualTo(401);
        assertThat(send("POST", SESSION, second).status()).isEqualTo(200);
    }

    @Test
    void cachedListIsHiddenFromAUserWhoMayNotListIt() throws IOException {
        api.permissions.add("deployments");
        api.items.put("deployments", "{\"metadata\": {\"name\": \"payroll\"}}");
        assertThat(send("GET", DATA, TOKEN).text()).contains("payroll");

        api.permissions.remove("deployments");
        assertThat(send("GET", DATA, TOKEN).text())
                .contains("\"deployments\":{\"forbidden\":true}")
                .doesNotContain("payroll");
    }

    @Test
    void problemsNameWorkloadsOnlyForAUserWhoMayListThem() throws IOException {
        api.permissions.addAll(List.of("deployments", "daemonsets", "pods"));
        assertThat(send("GET", DATA, TOKEN).text())
                .contains("no available pod", "\"failover\":{\"total\":1}")
                .doesNotContain("ledger", "shop");

        api.permissions.add("statefulsets");
        assertThat(send("GET", DATA, TOKEN).text()).contains("ledger is down", "ledger-0 waits");
    }

    @Test
    void listKeepsTheNewestProblemsAndCountsAll() throws IOException {
        api.permissions.add("events");
        api.items.put(
                "events",
                IntStream.range(0, 100)
                        .mapToObj(age -> "{\"reason\": \"r%d\", \"message\": \"%s\", \"lastTimestamp\": \"%s\"}"
                                .formatted(age, "x".repeat(1000), now.minusSeconds(60L * age)))
                        .collect(Collectors.joining(",")));

        JsonNode events = send("GET", DATA, TOKEN).json().path("events");

        assertThat(events.path("total").asInt()).isEqualTo(61);
        assertThat(events.path("items").size()).isEqualTo(ProblemScanner.MAX_ITEMS);
        assertThat(events.at("/items/0/reason").asString()).isEqualTo("r0");
        assertThat(events.at("/items/0/message").asString()).hasSize(401);
    }

    @Test
    void statusListsUnreadyNodesFirstAndCountsAll() throws IOException {
        JsonNode status = send("GET", DATA, TOKEN).json().path("status");

        assertThat(status.path("nodes").size()).isEqualTo(PageData.MAX_NODES);
        assertThat(status.at("/nodes/1").toString()).contains("\"name\":\"n99\"", "\"ready\":false");
        assertThat(status.path("readyNodeCount").asInt())
                .as("without the unreachable server")
                .isEqualTo(98);
        assertThat(status.path("time").asString()).isEqualTo("2026-01-01T12:00:00Z");
    }

    @ParameterizedTest
    @EnumSource(ProblemKind.class)
    void everyKindOfProblemIsShownWithItsRemedyAndWithoutTheNamesOfTenants(ProblemKind kind) throws IOException {
        problems = List.of(kind.of("marker", "marker"));

        JsonNode status = send("GET", DATA, TOKEN).json().path("status");

        assertThat(status.at("/problemDetails/0/action").asString())
                .isEqualTo(problems.getFirst().action());
        boolean namesClaims = kind.id().matches("DeletedData(Kept|Erased)|VolumeFillsDisk|PodStopped|PodNoisy");
        assertThat(status.toString().contains("marker")).isEqualTo(kind.scope() != ProblemScope.TENANT && !namesClaims);
    }

    private String code() throws IOException {
        String url = send("POST", LINK, TOKEN).json().path("url").asString();
        assertThat(url).matches("https://10.0.0.1:6443/v1-k3s/status-page#code=[\\w-]{43}");
        return "StatusLink " + url.substring(url.indexOf('=') + 1);
    }

    private String session() throws IOException {
        return "StatusSession "
                + send("POST", SESSION, code()).json().path("session").asString();
    }

    private Response send(String method, String path, String authorization) throws IOException {
        Endpoint routes = exchange -> page.routes().stream()
                .filter(route -> route.path().equals(path))
                .findFirst()
                .orElseThrow()
                .handler()
                .handle(new SupervisorCaller(SupervisorCaller.Role.ANONYMOUS, null), exchange);
        Endpoint audited = exchange -> RequestAudit.handle(
                routes, exchange, identity -> auditedUsers.add(identity.user().name()));
        Headers headers = authorization.isEmpty() ? new Headers() : new Headers().set("Authorization", authorization);
        try (var response =
                LocalCall.to(audited, List.of()).send(method, path, headers, InputStream.nullInputStream())) {
            return new Response(
                    response.status(),
                    response.headers(),
                    new String(response.body().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private ClusterStatus status() {
        return new ClusterStatus(
                now,
                "n0",
                ClusterStatus.Health.DEGRADED,
                problems,
                new ClusterStatus.Quorum(true, "n0", 1, 1, 0),
                List.of(new ClusterStatus.Server("n98", "", "follower", false, null, null, null)),
                IntStream.range(0, 100)
                        .mapToObj(i -> new ClusterStatus.Node("n" + i, i < 99, "", "v1"))
                        .toList(),
                new ClusterStatus.Datastore("sqlite", null, null),
                new ClusterStatus.Snapshots(null, null, null),
                null,
                null,
                "",
                List.of(),
                List.of(),
                List.of(),
                Map.of(
                        "failover",
                        JsonMapper.shared().readTree("{\"total\": 1, \"atRisk\": [{\"workload\": \"ledger\"}]}")));
    }
}
