package io.kvorum.etcdserver.monitoring;

import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.backend.LeaderMonitor;
import io.kvorum.etcdserver.watch.WatchMetrics;
import io.kvorum.http.QueryParameters;
import java.nio.charset.StandardCharsets;

/** The HTTP endpoints next to the gRPC API: health, version and metrics. Thread-safe; calls block. */
public final class HttpEndpoints {
    static final String TEXT = "text/plain; charset=utf-8";
    private static final String JSON = "application/json";
    private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

    private final HealthChecks health;
    private final Metrics metrics;
    private final String version;

    HttpEndpoints(HealthChecks health, Metrics metrics, String version) {
        this.health = health;
        this.metrics = metrics;
        this.version = version;
    }

    public static HttpEndpoints of(
            EtcdBackend store, CallMetrics calls, LeaderMonitor leader, WatchMetrics watches, String version) {
        var health = new HealthChecks(store);
        var metrics = new Metrics(store, new Metrics.Sources(health, calls, leader, watches), version);
        return new HttpEndpoints(health, metrics, version);
    }

    /** An HTTP response. */
    public record Page(int status, String type, String text) {
        public byte[] bytes() {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }

    /** @param rawQuery the undecoded query string, without the question mark */
    public Page page(String method, String path, String rawQuery) {
        if (path.startsWith("/v3/")) {
            return new Page(404, TEXT, "the JSON gateway has no such method, or needs POST\n");
        }
        if (!method.equals("GET")) {
            return new Page(405, TEXT, "Method Not Allowed\n");
        }
        QueryParameters query;
        try {
            query = QueryParameters.parse(rawQuery);
        } catch (IllegalArgumentException e) {
            return new Page(400, TEXT, "Bad Request\n");
        }
        return switch (path) {
            case "/health" -> health.health(query);
            case "/version" -> version();
            case "/metrics" -> new Page(200, METRICS, metrics.text());
            default -> health.probe(path, query).orElseGet(() -> new Page(404, TEXT, "404 page not found\n"));
        };
    }

    private Page version() {
        String minor = minor(version);
        return new Page(
                200,
                JSON,
                "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\",\"storage\":\"%s\"}".formatted(version, minor, minor));
    }

    /** Returns the cluster version as etcd writes it: 3.6.0 for 3.6.4. */
    public static String minor(String version) {
        return version.substring(0, version.lastIndexOf('.')) + ".0";
    }
}
