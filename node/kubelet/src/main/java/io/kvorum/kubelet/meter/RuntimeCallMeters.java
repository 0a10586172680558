package io.kvorum.kubelet.meter;

import io.kvorum.cri.CallListener;
import io.kvorum.model.metrics.Buckets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The durations and failures of calls to the container runtime, by upstream's operation names. Thread-safe. */
public final class RuntimeCallMeters implements CallListener {
    private final Histograms durations = new Histograms(Buckets.exponential(0.005, 2.5, 14), "operation_type");
    private final Counters failures = new Counters();
    /** One entry for each CRI method. */
    private final Map<String, String> operations = new ConcurrentHashMap<>();

    @Override
    public void called(String method, Duration duration, boolean isFailure) {
        String operation = operations.computeIfAbsent(method, RuntimeCallMeters::operation);
        durations.observe(duration, operation);
        if (isFailure) {
            failures.increment(operation);
        }
    }

    /** Maps {@code RunPodSandbox} to {@code run_podsandbox}. */
    private static String operation(String method) {
        return method.replace("PodSandbox", "Podsandbox")
                .replaceAll("(?<=[a-z])(?=[A-Z])", "_")
                .toLowerCase(Locale.ROOT);
    }

    public Histograms durations() {
        return durations;
    }

    public Counters failures() {
        return failures;
    }
}
