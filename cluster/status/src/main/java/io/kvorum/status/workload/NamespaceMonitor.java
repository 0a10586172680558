package io.kvorum.status.workload;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Finds the namespaces whose deletion does not end, and the unavailable APIServices, which block every such deletion. Thread-safe. */
public final class NamespaceMonitor {
    private static final Duration API_GRACE = Duration.ofMinutes(1);
    private static final Duration DELETION_GRACE = Duration.ofMinutes(10);
    private static final int MAX_CAUSE_LENGTH = 300;

    private record Stuck(String name, String cause) {}

    private final Callable<List<Optional<Stuck>>> apis;
    private final Callable<List<Optional<Stuck>>> namespaces;
    private final GracePeriod unavailable;
    private final GracePeriod terminating;

    public NamespaceMonitor(ObjectSource objects, LongSupplier nanoTime) {
        this.apis = objects.summaries("apiregistration.k8s.io", "apiservices", "", NamespaceMonitor::ifUnavailable);
        this.namespaces = objects.summaries("", "namespaces", "", NamespaceMonitor::ifTerminating);
        this.unavailable = new GracePeriod(API_GRACE, nanoTime);
        this.terminating = new GracePeriod(DELETION_GRACE, nanoTime);
    }

    public List<HealthProblem> check() throws Exception {
        List<HealthProblem> problems = new ArrayList<>();
        Map<String, String> ofApis = causes(apis);
        for (String name : unavailable.overdue(ofApis.keySet())) {
            problems.add(ProblemKind.API_SERVICE_UNAVAILABLE.of(
                    name,
                    "APIService %s is unavailable (%s), so no namespace can be deleted."
                            .formatted(name, ofApis.get(name))));
        }
        Map<String, String> ofNamespaces = causes(namespaces);
        for (String name : terminating.overdue(ofNamespaces.keySet())) {
            problems.add(ProblemKind.NAMESPACE_TERMINATING.of(
                    name, "The deletion of namespace %s does not end: %s.".formatted(name, ofNamespaces.get(name))));
        }
        return problems;
    }

    private static Map<String, String> causes(Callable<List<Optional<Stuck>>> source) throws Exception {
        return source.call().stream()
                .flatMap(Optional::stream)
                .collect(Collectors.toMap(
                        Stuck::name,
                        each -> each.cause().substring(0, Math.min(each.cause().length(), MAX_CAUSE_LENGTH))));
    }

    private static Optional<Stuck> ifUnavailable(JsonNode api) {
        JsonNode available = ObjectFields.condition(api, "Available");
        return available.path("status").asString("").equals("False")
                ? Optional.of(new Stuck(nameOf(api), available.path("reason").asString("")))
                : Optional.empty();
    }

    private static Optional<Stuck> ifTerminating(JsonNode namespace) {
        if (!namespace.path("metadata").hasNonNull("deletionTimestamp")) {
            return Optional.empty();
        }
        String obstacles = namespace
                .at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("status").asString("").equals("True"))
                .map(condition -> condition.path("message").asString(""))
                .collect(Collectors.joining("; "));
        return Optional.of(new Stuck(nameOf(namespace), obstacles.isEmpty() ? "it has a finalizer" : obstacles));
    }

    private static String nameOf(JsonNode object) {
        return object.at("/metadata/name").asString("");
    }
}
