package io.kvorum.e2e.health;

import static io.kvorum.e2e.health.MonitoringFiles.SHIPPED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs Debian's Prometheus on a lab host with the files of dist/monitoring. It changes only the addresses and the timing: scrapes are
 * more frequent, and alerts fire without delay.
 */
final class LabPrometheus {
    /** The server flags that the sample configuration needs. */
    static final List<String> SERVER_FLAGS = List.of(
            "--kube-controller-manager-arg=bind-address=0.0.0.0",
            "--kube-scheduler-arg=bind-address=0.0.0.0",
            "--kube-proxy-arg=metrics-bind-address=0.0.0.0");

    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final String HOME = "/var/lib/rancher/prometheus";
    private static final String TLS = "/var/lib/rancher/k3s/server/tls";
    private static final int TIMEOUT_MILLIS = 30_000;

    private final Lab lab;
    private final String host;

    LabPrometheus(Lab lab, String host) {
        this.lab = lab;
        this.host = host;
    }

    /** Starts Prometheus and waits until it has scraped every target. */
    void start(ServerCluster cluster, List<String> servers) throws IOException {
        String first = servers.getFirst();
        Path home = Files.createDirectories(lab.path(host, HOME));
        Files.write(home.resolve("token"), createToken(cluster, first));
        Files.copy(lab.path(first, TLS + "/server-ca.crt"), home.resolve("server-ca.crt"));
        Files.copy(lab.path(first, TLS + "/etcd/server-ca.crt"), home.resolve("etcd-ca.crt"));
        Files.writeString(home.resolve("prometheus.yaml"), configuration(servers));
        Files.writeString(
                home.resolve("alerts.yaml"),
                Files.readString(SHIPPED.resolve("alerts.yaml")).replaceAll("for: \\d+m", "for: 0s"));
        lab.spawn(
                host,
                "prometheus",
                List.of(
                        "prometheus",
                        "--config.file=" + HOME + "/prometheus.yaml",
                        "--storage.tsdb.path=" + HOME + "/data",
                        "--web.listen-address=" + lab.address(host) + ":9090"));
        Await.until("the start of Prometheus", LIMIT, this::isReady, () -> lab.log(host, "prometheus"));
        int targets = servers.size()
                * MonitoringFiles.find(SHIPPED.resolve("prometheus.yaml"), "job_name: (.+)")
                        .size();
        Await.until("a scrape of every target", LIMIT, () -> query("up == 1").size() == targets, this::scrapeErrors);
    }

    private static byte[] createToken(ServerCluster cluster, String server) {
        cluster.apply(server, MonitoringFiles.read(SHIPPED.resolve("rbac.yaml")));
        String[] get = {"get", "secret", "-n", "kube-system", "prometheus-token", "-o", "jsonpath={.data.token}"};
        Await.until(
                "a token", LIMIT, () -> !cluster.tryKubectl(server, get).out().isEmpty());
        return Base64.getDecoder().decode(cluster.kubectl(server, get));
    }

    private String configuration(List<String> servers) throws IOException {
        String nodes = servers.stream()
                .map(server -> "      - {targets: [%s], labels: {node: %s}}\n".formatted(lab.address(server), server))
                .collect(joining());
        return Files.readString(SHIPPED.resolve("prometheus.yaml"))
                .replace("_interval: 30s", "_interval: 10s")
                .replace(
                        "192.0.2.11, 192.0.2.12, 192.0.2.13",
                        servers.stream().map(lab::address).collect(joining(", ")))
                .replaceFirst("( +- \\{targets: \\[192.*\n)+", nodes)
                .transform(LabPrometheus::withoutSampleAddresses);
    }

    private static String withoutSampleAddresses(String configuration) {
        if (configuration.contains("192.0.2.")) {
            throw new AssertionError("a sample address was not replaced:\n" + configuration);
        }
        return configuration;
    }

    private boolean isReady() {
        try {
            query("up");
            return true;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** The labels of each series that an instant query returns. */
    List<JsonNode> query(String expression) {
        return get("query?query=" + URLEncoder.encode(expression, UTF_8)).findValues("metric");
    }

    List<String> firingAlerts() {
        return query("count by (alertname) (ALERTS{alertstate='firing'})").stream()
                .map(labels -> labels.path("alertname").asString())
                .toList();
    }

    void awaitAlerts(String... names) {
        Await.until(
                "the alerts " + List.of(names),
                LIMIT,
                () -> firingAlerts().containsAll(List.of(names)),
                () -> "firing: " + firingAlerts() + "\n" + scrapeErrors());
    }

    void awaitNoAlerts() {
        Await.until(
                "the end of all alerts",
                LIMIT,
                () -> firingAlerts().isEmpty(),
                () -> query("ALERTS") + "\n" + scrapeErrors());
    }

    /** Waits for the first evaluation of every rule, and returns the errors. */
    List<String> ruleErrors() {
        Await.until(
                "an evaluation of every rule",
                LIMIT,
                () -> !get("rules").findValuesAsString("health").contains("unknown"));
        return get("rules").findValuesAsString("lastError");
    }

    private String scrapeErrors() {
        return get("targets")
                .path("activeTargets")
                .valueStream()
                .filter(target -> !target.path("health").asString().equals("up"))
                .map(target -> target.path("scrapeUrl") + ": " + target.path("lastError"))
                .collect(joining("\n"));
    }

    private JsonNode get(String path) {
        try {
            URLConnection connection = URI.create("http://%s:9090/api/v1/%s".formatted(lab.address(host), path))
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (var body = connection.getInputStream()) {
                return JsonMapper.shared().readTree(body).path("data");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
