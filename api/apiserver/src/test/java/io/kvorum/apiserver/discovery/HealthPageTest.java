package io.kvorum.apiserver.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.Headers;
import io.kvorum.http.LocalCall;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HealthPageTest {
    private final HealthCheck ping = HealthCheck.of("ping", "", () -> true);
    private final HealthCheck etcd = HealthCheck.ofWrites("etcd", "the store has no quorum", () -> false);
    private final HealthPage page = new HealthPage("readyz", List.of(ping, etcd), List.of(ping, etcd));
    private final HealthPage alive = new HealthPage("livez", List.of(ping), List.of(ping, etcd));

    private record Shown(int code, String text) {}

    private Shown show(String query) throws IOException {
        return show(page, "", query);
    }

    private static Shown show(HealthPage page, String check, String query) throws IOException {
        try (var answer = LocalCall.to(exchange -> page.show(exchange, check), List.of())
                .send("GET", "/readyz" + query, new Headers(), InputStream.nullInputStream())) {
            return new Shown(answer.status(), new String(answer.body().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void serverThatCannotWriteIsNotReadyAndReportsWhy() throws Exception {
        assertThat(show("").code()).isEqualTo(500);
        assertThat(show("").text()).contains("[-]etcd failed: the store has no quorum", "readyz check failed");
    }

    @Test
    void everyCheckIsAvailableOnEveryEndpoint() throws Exception {
        assertThat(show(alive, "", "")).isEqualTo(new Shown(200, "ok"));
        assertThat(show(alive, "etcd", "")).isEqualTo(new Shown(500, "internal server error: the store has no quorum"));
        assertThat(show(alive, "ghost", "").code()).isEqualTo(404);
    }

    @Test
    void sliMetricsAreReportedPerCheck() throws Exception {
        var indicators = new HealthIndicators(List.of(page));
        indicators.scrape();
        var text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(text, indicators.scrape());
        assertThat(text.toString(StandardCharsets.UTF_8))
                .contains(
                        "kubernetes_healthcheck{name=\"ping\",type=\"readyz\"} 1.0",
                        "kubernetes_healthcheck{name=\"etcd\",type=\"readyz\"} 0.0",
                        "kubernetes_healthchecks_total{name=\"etcd\",status=\"error\",type=\"readyz\"} 2.0");
    }

    @Test
    void aServerThatCannotWriteIsReadyForReads() throws Exception {
        assertThat(show("?mode=read")).isEqualTo(new Shown(200, "ok"));
        assertThat(show("?mode=read&verbose").text()).contains("[+]etcd not needed for reads: ok");
    }
}
