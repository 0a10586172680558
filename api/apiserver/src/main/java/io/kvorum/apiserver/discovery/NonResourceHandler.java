package io.kvorum.apiserver.discovery;

import io.kvorum.apimachinery.discovery.DiscoveryDocuments;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apiserver.aggregation.AggregatedApis;
import io.kvorum.apiserver.http.JsonResponse;
import io.kvorum.apiserver.metrics.MetricsResponse;
import io.kvorum.http.Exchange;
import io.kvorum.pki.token.ServiceAccountTokens;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Serves all non-resource URLs. Thread-safe. */
public final class NonResourceHandler {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String JSON_TYPE = "application/json";
    private static final List<String> PATHS = List.of(
            "/.well-known/openid-configuration",
            "/api",
            "/api/v1",
            "/apis",
            "/healthz",
            "/livez",
            "/metrics",
            "/metrics/slis",
            "/openapi/v2",
            "/openapi/v3",
            "/openid/v1/jwks",
            "/readyz",
            "/version");

    private final VersionInfo version;
    private final Catalogue catalogue;
    private final AggregatedApis others;
    private final DiscoveryDocuments documents;
    private final OpenApiHandler openApi;
    private final ServiceAccountTokens tokens;
    private final PrometheusRegistry metrics;
    private final String externalAddress;
    private final HealthPage alive;
    private final HealthPage ready;
    private final HealthPage healthy;
    private final HealthPage aliveWithQuorum;
    private final HealthPage healthyWithQuorum;
    private final HealthIndicators indicators;

    /** @param externalAddress the host and port at which clients reach the API, such as {@code 10.0.0.1:6443} */
    public NonResourceHandler(
            VersionInfo version,
            Catalogue catalogue,
            AggregatedApis others,
            ServiceAccountTokens tokens,
            PrometheusRegistry metrics,
            String externalAddress,
            Health health) {
        this.version = version;
        this.catalogue = catalogue;
        this.others = others;
        this.documents = new DiscoveryDocuments(catalogue, others::versions);
        this.openApi = new OpenApiHandler(catalogue, others, version.gitVersion());
        this.tokens = tokens;
        this.metrics = metrics;
        this.externalAddress = externalAddress;
        this.alive = new HealthPage("livez", health.alive(), health.ready());
        this.ready = new HealthPage("readyz", health.ready(), health.ready());
        this.healthy = new HealthPage("healthz", health.withTasks(health.alive()), health.withTasks(health.ready()));
        this.aliveWithQuorum = new HealthPage("livez", health.aliveWithQuorum(), health.ready());
        this.healthyWithQuorum =
                new HealthPage("healthz", health.withTasks(health.aliveWithQuorum()), health.withTasks(health.ready()));
        this.indicators = new HealthIndicators(List.of(alive, ready, healthy));
    }

    /**
     * The server's health checks.
     *
     * @param alive liveness checks, whose failure requires a restart
     * @param ready readiness checks, including the liveness checks
     * @param tasks the check of the background tasks, which only {@code /healthz} includes
     */
    public record Health(List<HealthCheck> alive, List<HealthCheck> ready, HealthCheck tasks) {
        public Health {
            alive = List.copyOf(alive);
            ready = List.copyOf(ready);
        }

        /** Adds the datastore's check, which upstream includes in all health endpoints. */
        private List<HealthCheck> aliveWithQuorum() {
            return Stream.concat(
                            alive.stream(), ready.stream().filter(check -> check.need() == HealthCheck.Need.WRITES))
                    .toList();
        }

        private List<HealthCheck> withTasks(List<HealthCheck> checks) {
            return Stream.concat(checks.stream(), Stream.of(tasks)).toList();
        }
    }

    /** @param toleratesStaleReads false if the caller may take a passed health check as proof of a quorum */
    public void handle(Exchange exchange, BooleanSupplier toleratesStaleReads) throws IOException {
        if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
            throw new ApiException(new ApiStatus(
                    405, "MethodNotAllowed", "the server does not allow this method on the requested resource", null));
        }
        String path = exchange.path().length() > 1 && exchange.path().endsWith("/")
                ? exchange.path().substring(0, exchange.path().length() - 1)
                : exchange.path();
        List<String> parts = Arrays.asList(path.split("/", -1));
        switch (parts.size() > 1 ? parts.get(1) : "") {
            case "" -> json(exchange, paths());
            case "version" -> json(exchange, version.json());
            case "livez" ->
                (toleratesStaleReads.getAsBoolean() ? alive : aliveWithQuorum).show(exchange, rest(path, "/livez"));
            case "readyz" -> ready.show(exchange, rest(path, "/readyz"));
            case "healthz" ->
                (toleratesStaleReads.getAsBoolean() ? healthy : healthyWithQuorum)
                        .show(exchange, rest(path, "/healthz"));
            case "metrics" -> metrics(exchange, rest(path, "/metrics"));
            case "api" -> core(exchange, parts);
            case "apis" -> groups(exchange, parts);
            case "openapi" -> openApi.show(exchange, path);
            case ".well-known" -> openId(exchange, path, "/.well-known/openid-configuration", issuerDocument());
            case "openid" -> openId(exchange, path, "/openid/v1/jwks", tokens.keySet());
            default -> notFound(exchange);
        }
    }

    private void core(Exchange exchange, List<String> parts) throws IOException {
        switch (parts.size()) {
            case 2 -> discovery(exchange, documents.coreVersions(externalAddress), true);
            case 3 ->
                json(
                        exchange,
                        documents
                                .resources(new GroupVersion("", parts.get(2)))
                                .orElseThrow(NonResourceHandler::noSuchVersion));
            default -> notFound(exchange);
        }
    }

    private void groups(Exchange exchange, List<String> parts) throws IOException {
        switch (parts.size()) {
            case 2 -> discovery(exchange, documents.groups(), false);
            case 3 -> orNotFound(exchange, documents.group(parts.get(2)));
            case 4 -> {
                Optional<ObjectNode> resources = documents.resources(new GroupVersion(parts.get(2), parts.get(3)));
                if (resources.isEmpty() && documents.group(parts.get(2)).isPresent()) {
                    throw noSuchVersion();
                }
                orNotFound(exchange, resources);
            }
            default -> notFound(exchange);
        }
    }

    /** Sends a discovery document. Newer clients request aggregated discovery, and cache it by ETag. */
    private void discovery(Exchange exchange, ObjectNode plain, boolean isCore) throws IOException {
        exchange.responseHeaders().set("Vary", "Accept");
        Optional<String> aggregated = AggregatedRequest.wantedVersion(exchange);
        if (aggregated.isEmpty()) {
            json(exchange, plain);
            return;
        }
        String tag = tag(isCore);
        exchange.responseHeaders().set("ETag", tag);
        if (exchange.requestHeaders().first("If-None-Match").filter(tag::equals).isPresent()) {
            exchange.respond(304).close();
            return;
        }
        ObjectNode document = isCore ? documents.aggregatedCore() : documents.aggregatedGroups();
        JsonResponse.send(
                exchange, 200, AggregatedRequest.contentType(aggregated.get()), JSON.writeValueAsBytes(document));
    }

    private String tag(boolean isCore) {
        StringBuilder all = new StringBuilder();
        catalogue.groupVersions().stream()
                .filter(each -> each.isCore() == isCore)
                .forEach(each -> all.append(each.apiVersion()).append(catalogue.contentHash(each)));
        if (!isCore) {
            all.append(others.versions().hashCode());
        }
        return "\"" + Integer.toHexString(all.toString().hashCode()) + "-" + all.length() + "\"";
    }

    private void openId(Exchange exchange, String path, String own, ObjectNode document) throws IOException {
        if (!path.equals(own)) {
            notFound(exchange);
            return;
        }
        exchange.responseHeaders().set("Cache-Control", "public, max-age=3600");
        String type = path.contains("jwks") ? "application/jwk-set+json" : JSON_TYPE;
        exchange.respond(200, type, JSON.writeValueAsBytes(document));
    }

    private ObjectNode issuerDocument() {
        return tokens.discovery("https://" + externalAddress + "/openid/v1/jwks");
    }

    private void metrics(Exchange exchange, String page) throws IOException {
        switch (page) {
            case "" -> MetricsResponse.send(exchange, metrics.scrape());
            case "slis" -> MetricsResponse.send(exchange, indicators.scrape());
            default -> notFound(exchange);
        }
    }

    private ObjectNode paths() {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        ArrayNode paths = document.putArray("paths");
        PATHS.forEach(paths::add);
        Stream.concat(
                        catalogue.groupVersions().stream(),
                        others.versions().stream().map(each -> each.groupVersion()))
                .filter(each -> !each.isCore())
                .flatMap(each -> Stream.of("/apis/" + each.group(), each.path()))
                .distinct()
                .forEach(paths::add);
        return document;
    }

    private static String rest(String path, String prefix) {
        return path.length() > prefix.length() + 1 ? path.substring(prefix.length() + 1) : "";
    }

    private static ApiException noSuchVersion() {
        return new ApiException(
                new ApiStatus(404, "NotFound", "the server could not find the requested resource", null));
    }

    private static void orNotFound(Exchange exchange, Optional<ObjectNode> document) throws IOException {
        if (document.isPresent()) {
            json(exchange, document.get());
        } else {
            notFound(exchange);
        }
    }

    private static void json(Exchange exchange, ObjectNode document) throws IOException {
        JsonResponse.send(exchange, 200, JSON_TYPE, JSON.writeValueAsBytes(document));
    }

    /** Upstream's response to an unknown URL, from which clients conclude that a kind is not served. */
    public static void notFound(Exchange exchange) throws IOException {
        text(exchange, 404, "404 page not found\n");
    }

    private static void text(Exchange exchange, int status, String text) throws IOException {
        exchange.responseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.respond(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }
}
