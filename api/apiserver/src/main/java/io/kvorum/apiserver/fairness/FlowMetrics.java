package io.kvorum.apiserver.fairness;

import io.kvorum.apiserver.http.RequestInfo;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Counts dispatched, queued and rejected requests under upstream's metric names. Thread-safe. */
final class FlowMetrics {
    private static final List<String> READING = List.of("get", "list", "watch", "head", "options");

    private final Gauge inFlight;
    private final Gauge waiting;
    private final Counter dispatched;
    private final Counter rejected;

    /** @param levels the current priority levels */
    FlowMetrics(PrometheusRegistry registry, Seats seats, Supplier<Collection<LevelSettings>> levels) {
        this.inFlight = Gauge.builder()
                .name("apiserver_current_inflight_requests")
                .help("Requests in flight, excluding long-running requests.")
                .labelNames("request_kind")
                .register(registry);
        inFlight.initLabelValues("readOnly");
        inFlight.initLabelValues("mutating");
        this.waiting = Gauge.builder()
                .name("apiserver_flowcontrol_current_inqueue_requests")
                .help("Requests queued at their priority level.")
                .labelNames("priority_level", "flow_schema")
                .register(registry);
        this.dispatched = Counter.builder()
                .name("apiserver_flowcontrol_dispatched_requests_total")
                .help("Requests dispatched.")
                .labelNames("priority_level", "flow_schema")
                .register(registry);
        this.rejected = Counter.builder()
                .name("apiserver_flowcontrol_rejected_requests_total")
                .help("Requests rejected with status 429.")
                .labelNames("priority_level", "flow_schema", "reason")
                .register(registry);
        GaugeWithCallback.builder()
                .name("apiserver_flowcontrol_nominal_limit_seats")
                .help("Nominal number of seats of each priority level.")
                .labelNames("priority_level")
                .callback(gauge -> levels.get()
                        .forEach(level -> gauge.call(seats.figure(level.name(), PriorityLevel::nominal), level.name())))
                .register(registry);
        GaugeWithCallback.builder()
                .name("apiserver_flowcontrol_current_executing_seats")
                .help("Seats in use at each priority level.")
                .labelNames("priority_level")
                .callback(gauge -> levels.get()
                        .forEach(level -> gauge.call(seats.figure(level.name(), PriorityLevel::inUse), level.name())))
                .register(registry);
    }

    void began(RequestInfo request, FlowConfiguration.Match match) {
        inFlight.labelValues(kind(request)).inc();
        dispatched.labelValues(match.level().name(), match.schema().name()).inc();
    }

    void ended(RequestInfo request) {
        inFlight.labelValues(kind(request)).dec();
    }

    private static String kind(RequestInfo request) {
        return READING.contains(request.verb()) ? "readOnly" : "mutating";
    }

    /** @param change the change in the number of queued requests, such as -1 */
    void waiting(FlowConfiguration.Match match, int change) {
        waiting.labelValues(match.level().name(), match.schema().name()).inc(change);
    }

    void rejected(FlowConfiguration.Match match, String reason) {
        rejected.labelValues(match.level().name(), match.schema().name(), reason)
                .inc();
    }
}
