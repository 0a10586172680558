package io.kvorum.apiserver.fairness;

import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Counts dispatched, queued and rejected requests under upstream's metric names. The series of a FlowSchema are removed when the
 * FlowSchema is deleted. Thread-safe.
 */
final class FlowMetrics {
    private static final List<String> READING = List.of("get", "list", "watch", "head", "options");
    private static final List<String> LABELS = List.of("priority_level", "flow_schema");
    private static final Buckets WAIT_SECONDS = Buckets.of(0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30);

    private final Supplier<FlowConfiguration> configuration;
    private final Map<String, Flow> bySchema = new ConcurrentHashMap<>();
    private final AtomicInteger reading = new AtomicInteger();
    private final AtomicInteger mutating = new AtomicInteger();

    FlowMetrics(MetricFamilies families, Seats seats, Supplier<FlowConfiguration> configuration) {
        this.configuration = configuration;
        families.gauge(
                "apiserver_current_inflight_requests",
                "Requests in flight, excluding long-running requests.",
                List.of("request_kind"),
                series -> {
                    series.call(reading.get(), "readOnly");
                    series.call(mutating.get(), "mutating");
                });
        families.gauge(
                "apiserver_flowcontrol_nominal_limit_seats",
                "Nominal number of seats of each priority level.",
                List.of("priority_level"),
                series -> configuration
                        .get()
                        .levels()
                        .keySet()
                        .forEach(level -> series.call(seats.figure(level, PriorityLevel::nominal), level)));
        gauge(
                families,
                "apiserver_flowcontrol_current_inqueue_requests",
                "Requests queued at their priority level.",
                flow -> flow.queued);
        gauge(
                families,
                "apiserver_flowcontrol_current_executing_requests",
                "Requests that hold seats at their priority level.",
                flow -> flow.executing);
        gauge(families, "apiserver_flowcontrol_current_executing_seats", "Seats in use.", flow -> flow.seats);
        registerTotals(families);
    }

    private void gauge(MetricFamilies families, String name, String help, Function<Flow, AtomicInteger> value) {
        families.gauge(
                name,
                help,
                LABELS,
                series ->
                        current().forEach(flow -> series.call(value.apply(flow).get(), flow.level, flow.schema)));
    }

    private void registerTotals(MetricFamilies families) {
        families.counter(
                "apiserver_flowcontrol_dispatched_requests_total",
                "Requests dispatched.",
                LABELS,
                series ->
                        current().forEach(flow -> series.call(flow.dispatched.doubleValue(), flow.level, flow.schema)));
        families.counter(
                "apiserver_flowcontrol_rejected_requests_total",
                "Requests rejected with status 429.",
                List.of("priority_level", "flow_schema", "reason"),
                series -> current()
                        .forEach(flow -> flow.rejected.forEach(
                                (reason, count) -> series.call(count.doubleValue(), flow.level, flow.schema, reason))));
        families.histogram(
                "apiserver_flowcontrol_request_wait_duration_seconds",
                "Time that requests waited for seats, by whether they were then executed.",
                List.of("priority_level", "flow_schema", "execute"),
                series -> current().forEach(flow -> {
                    series.call(flow.waitUntilSeated, flow.level, flow.schema, "true");
                    series.call(flow.waitUntilRejected, flow.level, flow.schema, "false");
                }));
    }

    Flow of(FlowConfiguration.Match match) {
        String level = match.level().name();
        Flow known = bySchema.get(match.schema().name());
        if (known != null && known.level.equals(level)) {
            return known;
        }
        dropRemoved();
        return bySchema.compute(
                match.schema().name(),
                (schema, other) -> other != null && other.level.equals(level) ? other : new Flow(level, schema));
    }

    private List<Flow> current() {
        dropRemoved();
        return List.copyOf(bySchema.values());
    }

    private void dropRemoved() {
        Set<String> names =
                configuration.get().schemas().stream().map(FlowSchema::name).collect(Collectors.toSet());
        bySchema.keySet().retainAll(names);
    }

    /** The series of one FlowSchema. */
    final class Flow {
        private final String level;
        private final String schema;
        private final AtomicInteger queued = new AtomicInteger();
        private final AtomicInteger executing = new AtomicInteger();
        private final AtomicInteger seats = new AtomicInteger();
        private final AtomicLong dispatched = new AtomicLong();
        private final Map<String, Long> rejected = new ConcurrentHashMap<>();
        private final Histogram waitUntilSeated = new Histogram(WAIT_SECONDS);
        private final Histogram waitUntilRejected = new Histogram(WAIT_SECONDS);

        private Flow(String level, String schema) {
            this.level = level;
            this.schema = schema;
        }

        void enqueued() {
            queued.incrementAndGet();
        }

        void dequeued(boolean isSeated, long waitedNanos) {
            queued.decrementAndGet();
            (isSeated ? waitUntilSeated : waitUntilRejected).observeNanos(waitedNanos);
        }

        void rejected(String reason) {
            rejected.merge(reason, 1L, Long::sum);
        }

        void began(RequestInfo request, int taken) {
            dispatched.incrementAndGet();
            executing.incrementAndGet();
            seats.addAndGet(taken);
            inFlight(request).incrementAndGet();
        }

        void ended(RequestInfo request, int released) {
            executing.decrementAndGet();
            seats.addAndGet(-released);
            inFlight(request).decrementAndGet();
        }

        private AtomicInteger inFlight(RequestInfo request) {
            return READING.contains(request.verb()) ? reading : mutating;
        }
    }
}
