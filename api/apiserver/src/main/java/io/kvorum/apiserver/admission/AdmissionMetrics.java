package io.kvorum.apiserver.admission;

import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Times the admission chain and each of its plugins under upstream's metric names. Thread-safe. */
public final class AdmissionMetrics {
    private static final Buckets SECONDS = Buckets.of(0.005, 0.025, 0.1, 0.5, 1, 2.5);

    private final Timer chain = new Timer();
    private final Map<String, Timer> plugins = new ConcurrentHashMap<>();

    public AdmissionMetrics(MetricFamilies families) {
        families.histogram(
                "apiserver_admission_step_admission_duration_seconds",
                "Duration of mutating (admit) and validating (validate) admission.",
                List.of("operation", "type", "rejected"),
                series -> chain.forEach((each, labels) -> series.call(each, labels.toArray(String[]::new))));
        families.histogram(
                "apiserver_admission_controller_admission_duration_seconds",
                "Duration of each admission plugin.",
                List.of("operation", "type", "rejected", "name"),
                series -> plugins.forEach((name, timer) -> timer.forEach((each, labels) -> series.call(
                        each, Stream.concat(labels.stream(), Stream.of(name)).toArray(String[]::new)))));
    }

    /** A phase of admission. */
    enum Phase {
        MUTATING,
        VALIDATING
    }

    Timer chain() {
        return chain;
    }

    Timer plugin(String name) {
        return plugins.computeIfAbsent(name, _ -> new Timer());
    }

    /** The metric series of the whole chain or of one plugin. */
    static final class Timer {
        private final Map<Operation, Results> mutating = results();
        private final Map<Operation, Results> validating = results();

        private record Results(Histogram admitted, Histogram rejected) {}

        private static Map<Operation, Results> results() {
            Map<Operation, Results> all = new EnumMap<>(Operation.class);
            for (Operation operation : Operation.values()) {
                all.put(operation, new Results(new Histogram(SECONDS), new Histogram(SECONDS)));
            }
            return all;
        }

        void observe(Phase phase, Operation operation, boolean isRejected, long nanos) {
            Results results = Objects.requireNonNull((phase == Phase.MUTATING ? mutating : validating).get(operation));
            (isRejected ? results.rejected() : results.admitted()).observeNanos(nanos);
        }

        private void forEach(BiConsumer<Histogram, List<String>> action) {
            Map.of("admit", mutating, "validate", validating)
                    .forEach((type, all) -> all.forEach((operation, results) -> {
                        action.accept(results.admitted(), List.of(operation.name(), type, "false"));
                        action.accept(results.rejected(), List.of(operation.name(), type, "true"));
                    }));
        }
    }
}
