package io.kvorum.status.workload;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import tools.jackson.databind.JsonNode;

/** Finds the LoadBalancer Services whose selector has matched no pod for a minute, so that they refuse all clients. Thread-safe. */
public final class ServiceMonitor {
    private static final Duration GRACE = Duration.ofMinutes(1);
    private static final int MAX_SERVICES = 5;

    private final Callable<List<Optional<String>>> exposed;
    private final Callable<List<Optional<String>>> withEndpoints;
    private final LongSupplier nanoTime;
    /** By {@code NAMESPACE/NAME}. */
    private final Map<String, Long> emptySinceNanos = new HashMap<>();

    public ServiceMonitor(ObjectSource objects, LongSupplier nanoTime) {
        this.exposed = objects.summaries("", "services", "", ServiceMonitor::ifExposed);
        this.withEndpoints = objects.summaries("discovery.k8s.io", "endpointslices", "", ServiceMonitor::ifNotEmpty);
        this.nanoTime = nanoTime;
    }

    public List<HealthProblem> check() throws Exception {
        Set<String> empty = new TreeSet<>();
        exposed.call().forEach(service -> service.ifPresent(empty::add));
        withEndpoints.call().forEach(service -> service.ifPresent(empty::remove));
        return problems(empty);
    }

    private synchronized List<HealthProblem> problems(Set<String> empty) {
        long now = nanoTime.getAsLong();
        emptySinceNanos.keySet().retainAll(empty);
        List<HealthProblem> problems = new ArrayList<>();
        for (String service : empty) {
            long since = emptySinceNanos.computeIfAbsent(service, _ -> now);
            if (now - since >= GRACE.toNanos() && problems.size() < MAX_SERVICES) {
                problems.add(ProblemKind.SERVICE_WITHOUT_ENDPOINTS.of(
                        service,
                        "The LoadBalancer Service %s refuses all clients: it selects no running pod."
                                .formatted(service)));
            }
        }
        return problems;
    }

    /** Returns true if the problem is a Service in the namespace of an unavailable workload, which is then the likely cause. */
    public static boolean isConsequence(HealthProblem problem, WorkloadMonitor.Report workloads) {
        return problem.is(ProblemKind.SERVICE_WITHOUT_ENDPOINTS)
                && workloads.unavailable().stream()
                        .anyMatch(workload ->
                                problem.object().startsWith(workload.name().namespace() + "/"));
    }

    private static Optional<String> ifExposed(JsonNode service) {
        return service.at("/spec/type").asString("").equals("LoadBalancer")
                        && !service.at("/spec/selector").isEmpty()
                ? Optional.of(key(service, service.at("/metadata/name")))
                : Optional.empty();
    }

    /** An endpoint that is not ready counts, because the check of workloads covers it. */
    private static Optional<String> ifNotEmpty(JsonNode slice) {
        return slice.path("endpoints").isEmpty()
                ? Optional.empty()
                : Optional.of(key(slice, slice.at("/metadata/labels").path("kubernetes.io/service-name")));
    }

    private static String key(JsonNode object, JsonNode name) {
        return object.at("/metadata/namespace").asString("") + "/" + name.asString("");
    }
}
