package io.kvorum.apiserver.admission.podsecurity;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Pod Security admission: enforces the level in a namespace's labels, and adds warnings and audit annotations for pods and pod templates
 * that violate the warn and audit levels. Without labels, the configured defaults apply. Thread-safe.
 */
public final class PodSecurity implements AdmissionPlugin {
    private static final String NOTES = PodSecurityLevel.LABELS;
    /** The subresources that can change what a pod runs; upstream ignores the others. */
    private static final Set<String> JUDGED = Set.of("", "ephemeralcontainers", "resize");

    private final ClusterObjects objects;
    private final PodSecuritySettings settings;

    public PodSecurity(ClusterObjects objects, PodSecuritySettings settings) {
        this.objects = objects;
        this.settings = settings;
    }

    @Override
    public void check(AdmissionRequest request) {
        if (AdmissionRequests.is(request, KnownResources.NAMESPACES)) {
            checkLabels(request);
            return;
        }
        if (request.object() != null) {
            violation(request, "audit").ifPresent(text -> request.context().note(NOTES + "audit-violations", text));
        }
        String exemption = isJudged(request) ? exemption(request, AdmissionRequests.object(request)) : "";
        if (!exemption.isEmpty()) {
            request.context().note(NOTES + "exempt", exemption);
        } else if (isJudged(request)) {
            PodSecurityLevel level = level(request, "enforce");
            List<String> problems = level.problems(AdmissionRequests.object(request));
            request.context().note(NOTES + "enforce-policy", level.toString());
            if (!problems.isEmpty()) {
                throw AdmissionRequests.forbidden(
                        request, "violates PodSecurity \"%s\": %s".formatted(level, String.join(", ", problems)));
            }
        }
    }

    private String exemption(AdmissionRequest request, ObjectNode pod) {
        return settings.exemption(request, Tree.text(pod, "spec", "runtimeClassName"));
    }

    /** Validates the Pod Security labels of a namespace. An invalid label that an update leaves unchanged may stay. */
    private static void checkLabels(AdmissionRequest request) {
        if (request.operation() != Operation.CREATE && request.operation() != Operation.UPDATE) {
            return;
        }
        List<Cause> causes = new ArrayList<>(PodSecurityLevel.invalidLabels(AdmissionRequests.object(request)));
        if (request.old() != null) {
            causes.removeAll(PodSecurityLevel.invalidLabels(request.old()));
        }
        if (!causes.isEmpty()) {
            throw ApiException.invalid("Namespace", "", Fields.name(AdmissionRequests.object(request)), causes);
        }
    }

    /** Returns the violations of a new pod or template against the namespace's level for this mode. */
    private Optional<String> violation(AdmissionRequest request, String mode) {
        ObjectNode pod = isJudged(request)
                ? AdmissionRequests.object(request)
                : PodTemplate.of(request).orElse(null);
        if (pod == null || !exemption(request, pod).isEmpty()) {
            return Optional.empty();
        }
        PodSecurityLevel level = level(request, mode);
        List<String> problems = level.problems(pod);
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of("would violate PodSecurity \"%s\": %s".formatted(level, String.join(", ", problems)));
    }

    private static boolean isJudged(AdmissionRequest request) {
        if (!AdmissionRequests.isPartOf(request, KnownResources.PODS) || !JUDGED.contains(request.subresource())) {
            return false;
        }
        return switch (request.operation()) {
            case CREATE -> request.subresource().isEmpty();
            case UPDATE -> !images(AdmissionRequests.object(request)).equals(images(AdmissionRequests.old(request)));
            case DELETE, CONNECT -> false;
        };
    }

    /** Returns the images of the pod's containers. The image is the only mutable part of a container. */
    private static List<String> images(JsonNode pod) {
        return containers(pod).stream()
                .map(each -> each.path("name").asString("") + "="
                        + each.path("image").asString(""))
                .toList();
    }

    private PodSecurityLevel level(AdmissionRequest request, String mode) {
        ObjectNode namespace = objects.find(KnownResources.NAMESPACES, "", request.namespace())
                .orElseGet(() -> AdmissionRequests.object(request).objectNode());
        return PodSecurityLevel.of(namespace, mode, settings);
    }

    @Override
    public List<String> warnings(AdmissionRequest request) {
        if (AdmissionRequests.is(request, KnownResources.NAMESPACES)) {
            return request.operation() == Operation.UPDATE ? ofPodsThatAreThere(request) : List.of();
        }
        return violation(request, "warn").stream().toList();
    }

    /**
     * Returns warnings for the existing pods that violate the namespace's new level. These pods keep running, but could not be
     * recreated.
     */
    private List<String> ofPodsThatAreThere(AdmissionRequest request) {
        PodSecurityLevel level = PodSecurityLevel.of(AdmissionRequests.object(request), "enforce", settings);
        PodSecurityLevel before = PodSecurityLevel.of(AdmissionRequests.old(request), "enforce", settings);
        boolean mayBeStricter = level.isStricterThan(before) || level.minor() != before.minor();
        if (!mayBeStricter || settings.namespaces().contains(request.name())) {
            return List.of();
        }
        Map<String, List<String>> podsByProblems = new TreeMap<>();
        for (ObjectNode pod : objects.list(KnownResources.PODS, request.name())) {
            List<String> problems = level.violations(pod).checks();
            if (!problems.isEmpty()) {
                podsByProblems
                        .computeIfAbsent(String.join(", ", problems), fresh -> new ArrayList<>())
                        .add(Fields.name(pod));
            }
        }
        List<String> warnings = new ArrayList<>();
        podsByProblems.forEach((problems, pods) -> {
            int others = pods.size() - 1;
            String more = others == 0 ? "" : " (and %d other pod%s)".formatted(others, others == 1 ? "" : "s");
            warnings.add(pods.getFirst() + more + ": " + problems);
        });
        warnings.sort(null);
        if (!warnings.isEmpty()) {
            warnings.addFirst("existing pods in namespace \"%s\" violate the new PodSecurity enforce level \"%s\""
                    .formatted(request.name(), level));
        }
        return warnings;
    }

    /** Returns the regular, init and ephemeral containers. */
    static List<JsonNode> containers(JsonNode pod) {
        List<JsonNode> containers = new ArrayList<>();
        for (String list : new String[] {"initContainers", "containers", "ephemeralContainers"}) {
            pod.path("spec").path(list).forEach(containers::add);
        }
        return containers;
    }
}
