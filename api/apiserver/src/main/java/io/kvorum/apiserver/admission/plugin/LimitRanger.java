package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.pod.PodResources;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies a namespace's LimitRanges to created or resized pods and to claims: sets defaults, then checks minimum, maximum and ratio.
 * Thread-safe.
 */
public final class LimitRanger implements AdmissionPlugin {
    private static final String ANNOTATION = "kubernetes.io/limit-ranger";
    private static final int MAX_APPLIED_ENTRIES = 50_000;

    private final ClusterObjects objects;

    public LimitRanger(ClusterObjects objects) {
        this.objects = objects;
    }

    /** Applies the defaults of the LimitRanges, and records the applied defaults in an annotation. */
    @Override
    public void change(AdmissionRequest request) {
        if (!AdmissionRequests.isNew(request, KnownResources.PODS)) {
            return;
        }
        ObjectNode pod = AdmissionRequests.object(request);
        List<LimitBounds> limits = limits(request, "Container");
        requireBounded(request, pod.path("spec"), limits);
        List<String> filled = new ArrayList<>();
        if (!limits.isEmpty()) {
            Tree.objects(pod, "spec", "containers").forEach(each -> fill(each, "container", limits, filled));
            Tree.objects(pod, "spec", "initContainers").forEach(each -> fill(each, "init container", limits, filled));
        }
        if (!filled.isEmpty()) {
            pod.withObjectProperty("metadata")
                    .withObjectProperty("annotations")
                    .put(ANNOTATION, "LimitRanger plugin set: " + String.join("; ", filled));
        }
    }

    /** Every limit is applied to every container. */
    private static void requireBounded(AdmissionRequest request, JsonNode spec, List<LimitBounds> limits) {
        long containers = (long) spec.path("containers").size()
                + spec.path("initContainers").size();
        long entries = limits.stream()
                .flatMap(each -> each.limit().valueStream())
                .mapToLong(each -> 1 + each.size())
                .sum();
        if (containers * entries > MAX_APPLIED_ENTRIES) {
            throw AdmissionRequests.forbidden(
                    request,
                    "the namespace's LimitRanges have too many entries (%d) for a pod with %d containers"
                            .formatted(entries, containers));
        }
    }

    private static void fill(ObjectNode container, String role, List<LimitBounds> limits, List<String> filled) {
        Set<String> requests = new TreeSet<>();
        Set<String> most = new TreeSet<>();
        for (LimitBounds each : limits) {
            fill(container, "limits", each.limit().path("default"), most);
            fill(container, "requests", each.limit().path("defaultRequest"), requests);
        }
        String name = Tree.text(container, "name");
        if (!requests.isEmpty()) {
            filled.add("%s request for %s %s".formatted(String.join(", ", requests), role, name));
        }
        if (!most.isEmpty()) {
            filled.add("%s limit for %s %s".formatted(String.join(", ", most), role, name));
        }
    }

    private static void fill(ObjectNode container, String field, JsonNode defaults, Set<String> filled) {
        for (var each : defaults.properties()) {
            ObjectNode target = container.withObjectProperty("resources").withObjectProperty(field);
            if (!target.has(each.getKey())) {
                target.set(each.getKey(), each.getValue());
                filled.add(each.getKey());
            }
        }
    }

    @Override
    public void check(AdmissionRequest request) {
        SequencedSet<String> violations = new LinkedHashSet<>();
        if (AdmissionRequests.isNew(request, KnownResources.PODS) || isResize(request)) {
            JsonNode spec = AdmissionRequests.object(request).path("spec");
            for (LimitBounds limit : limits(request, "Container")) {
                containers(spec)
                        .forEach(each -> violations.addAll(
                                limit.violations(PodResources.of(each, "requests"), PodResources.of(each, "limits"))));
            }
            limits(request, "Pod")
                    .forEach(limit -> violations.addAll(
                            limit.violations(PodResources.requests(spec), PodResources.limits(spec))));
        } else if (isNewRequestOfClaim(request)) {
            JsonNode spec = AdmissionRequests.object(request).path("spec");
            limits(request, "PersistentVolumeClaim")
                    .forEach(limit -> violations.addAll(limit.violations(PodResources.of(spec, "requests"), null)));
        }
        if (!violations.isEmpty()) {
            throw AdmissionRequests.forbidden(
                    request,
                    violations.size() == 1 ? violations.getFirst() : "[" + String.join(", ", violations) + "]");
        }
    }

    private static boolean isResize(AdmissionRequest request) {
        return AdmissionRequests.isPartOf(request, KnownResources.PODS)
                && request.subresource().equals("resize");
    }

    /**
     * Returns true if the claim is new or its storage request has changed. A claim with unchanged requests must stay updatable under
     * limits that were added later.
     */
    private static boolean isNewRequestOfClaim(AdmissionRequest request) {
        return AdmissionRequests.isNew(request, KnownResources.VOLUME_CLAIMS)
                || (request.operation() == Operation.UPDATE
                        && AdmissionRequests.is(request, KnownResources.VOLUME_CLAIMS)
                        && !Tree.at(AdmissionRequests.object(request), "spec", "resources")
                                .equals(Tree.at(AdmissionRequests.old(request), "spec", "resources")));
    }

    private List<LimitBounds> limits(AdmissionRequest request, String type) {
        return objects.list(KnownResources.LIMIT_RANGES, request.namespace()).stream()
                .filter(range -> !Fields.isBeingDeleted(range))
                .flatMap(range -> Tree.objects(range, "spec", "limits").stream())
                .filter(limit -> Tree.text(limit, "type").equals(type))
                .map(limit -> new LimitBounds(type, limit))
                .toList();
    }

    private static List<JsonNode> containers(JsonNode spec) {
        List<JsonNode> containers = new ArrayList<>(Tree.objects(spec, "initContainers"));
        containers.addAll(Tree.objects(spec, "containers"));
        return containers;
    }
}
