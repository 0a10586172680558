package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.metrics.RecentSeries;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.datapoints.GaugeDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;

/** Counts and times webhooks and policies under upstream's names. Thread-safe. */
public final class DynamicAdmissionMetrics {
    /** The highest status code in the metrics. The limit is needed because a webhook may return any code. */
    private static final int HIGHEST_CODE = 600;

    private final RecentSeries<CounterDataPoint> calls;
    private final RecentSeries<DistributionDataPoint> callDuration;
    /** The rejection counts. They are gauges, because the Prometheus library appends {@code _total} to the name of a counter. */
    private final RecentSeries<GaugeDataPoint> rejections;

    private final RecentSeries<GaugeDataPoint> failedOpen;
    private final RecentSeries<CounterDataPoint> checks;
    private final RecentSeries<DistributionDataPoint> checkDuration;

    public DynamicAdmissionMetrics(PrometheusRegistry registry) {
        this.calls = new RecentSeries<>(Counter.builder()
                .name("apiserver_admission_webhook_request_total")
                .help("Admission webhook calls, by response code.")
                .labelNames("name", "type", "operation", "code", "rejected")
                .register(registry));
        this.callDuration = new RecentSeries<>(Histogram.builder()
                .name("apiserver_admission_webhook_admission_duration_seconds")
                .help("Duration of admission webhook calls.")
                .labelNames("name", "type", "operation", "rejected")
                .classicOnly()
                .classicUpperBounds(0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25)
                .register(registry));
        this.rejections = new RecentSeries<>(Gauge.builder()
                .name("apiserver_admission_webhook_rejection_count")
                .help("Requests rejected by an admission webhook or because it failed.")
                .labelNames("name", "type", "operation", "error_type", "rejection_code")
                .register(registry));
        this.failedOpen = new RecentSeries<>(Gauge.builder()
                .name("apiserver_admission_webhook_fail_open_count")
                .help("Requests admitted although an admission webhook failed (failurePolicy Ignore).")
                .labelNames("name", "type")
                .register(registry));
        this.checks = new RecentSeries<>(Counter.builder()
                .name("apiserver_validating_admission_policy_check_total")
                .help("Admission policy validations that failed, by enforcement action.")
                .labelNames("policy", "policy_binding", "error_type", "enforcement_action")
                .register(registry));
        this.checkDuration = new RecentSeries<>(Histogram.builder()
                .name("apiserver_validating_admission_policy_check_duration_seconds")
                .help("Duration of admission policy validations that failed.")
                .labelNames("policy", "policy_binding", "error_type", "enforcement_action")
                .classicOnly()
                .classicUpperBounds(0.0000005, 0.001, 0.01, 0.1, 1)
                .register(registry));
    }

    /** The webhook type, as a metric label. */
    public enum Sort {
        MUTATING("admit"),
        VALIDATING("validating");

        private final String label;

        Sort(String label) {
            this.label = label;
        }
    }

    /**
     * Records a webhook response.
     *
     * @param rejection the code of its denial; 0 for none
     */
    public void answered(String webhook, Sort sort, Operation operation, int rejection, Duration took) {
        called(webhook, sort, operation, rejection == 0 ? 200 : rejection, rejection != 0, took);
        if (rejection != 0) {
            reject(webhook, sort, operation, "no_error", rejection);
        }
    }

    /** Records a failed call or an invalid response. */
    public void failed(String webhook, Sort sort, Operation operation, boolean isPassedOver, Duration took) {
        int code = 500;
        called(webhook, sort, operation, code, !isPassedOver, took);
        if (isPassedOver) {
            failedOpen.labelValues(webhook, sort.label).inc();
        } else {
            reject(webhook, sort, operation, "calling_webhook_error", code);
        }
    }

    private void called(String webhook, Sort sort, Operation operation, int code, boolean isRejected, Duration took) {
        String rejected = Boolean.toString(isRejected);
        calls.labelValues(webhook, sort.label, operation.name(), label(code), rejected)
                .inc();
        callDuration
                .labelValues(webhook, sort.label, operation.name(), rejected)
                .observe(took.toNanos() / 1e9);
    }

    private void reject(String webhook, Sort sort, Operation operation, String error, int code) {
        rejections
                .labelValues(webhook, sort.label, operation.name(), error, label(code))
                .inc();
    }

    private static String label(int code) {
        return Integer.toString(Math.min(HIGHEST_CODE, code));
    }

    /**
     * Records a policy validation that was false or failed.
     *
     * @param error {@code invalid_error}, {@code compile_error} or {@code out_of_budget}
     * @param action {@code deny}, {@code warn}, {@code audit} or {@code allow}
     */
    public void checked(String policy, String binding, String error, String action, Duration took) {
        checks.labelValues(policy, binding, error, action).inc();
        checkDuration.labelValues(policy, binding, error, action).observe(took.toNanos() / 1e9);
    }
}
