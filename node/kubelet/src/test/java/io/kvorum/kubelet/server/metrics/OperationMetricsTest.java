package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletConfig.CertificateState;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OperationMetricsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final KubeletMeters meters = KubeletMeters.create(new RuntimeCallMeters());

    @Test
    void runtimeCallsHaveUpstreamsNamesAndBuckets() {
        meters.runtimeCalls().called("RunPodSandbox", Duration.ofSeconds(1), false);
        meters.runtimeCalls().called("RunPodSandbox", Duration.ofSeconds(500), true);
        meters.runtimeCalls().called("ListContainers", Duration.ZERO, false);

        String histogram = "kubelet_runtime_operations_duration_seconds";
        assertThat(lines())
                .contains(
                        "# TYPE " + histogram + " histogram",
                        histogram + "_bucket{operation_type=\"run_podsandbox\",le=\"298.0232238769531\"} 1",
                        histogram + "_bucket{operation_type=\"run_podsandbox\",le=\"+Inf\"} 2",
                        histogram + "_sum{operation_type=\"run_podsandbox\"} 501",
                        "kubelet_runtime_operations_total{operation_type=\"run_podsandbox\"} 2",
                        "kubelet_runtime_operations_total{operation_type=\"list_containers\"} 1",
                        "kubelet_runtime_operations_errors_total{operation_type=\"run_podsandbox\"} 1");
    }

    @Test
    void certificatesReportTheirRemainingLifetimeAndRenewalFailures() {
        assertThat(lines())
                .contains(
                        "kubelet_certificate_manager_client_ttl_seconds 31536000",
                        "kubelet_certificate_manager_server_ttl_seconds -60",
                        "kubelet_certificate_manager_client_expiration_renew_errors 0",
                        "kubelet_server_expiration_renew_errors 2");
    }

    private List<String> lines() {
        var monitoring = new KubeletConfig.Monitoring(
                Optional.empty(),
                () -> new CertificateState(NOW.plus(Duration.ofDays(365)), 0),
                () -> new CertificateState(NOW.minusSeconds(60), 2),
                List.of());
        MetricsText text = new MetricsText();
        new OperationMetrics(meters, monitoring, InstantSource.fixed(NOW)).addTo(text);
        return text.toString().lines().toList();
    }
}
