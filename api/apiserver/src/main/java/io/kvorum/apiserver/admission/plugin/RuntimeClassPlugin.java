package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Adds a RuntimeClass's overhead and scheduling constraints to a pod. Thread-safe. */
public final class RuntimeClassPlugin implements AdmissionPlugin {
    /**
     * The maximum number of tolerations that are merged. Merging compares all pairs, so only exact duplicates are removed from a longer
     * list.
     */
    private static final int MAX_MERGED_TOLERATIONS = 200;

    private final ClusterObjects objects;

    public RuntimeClassPlugin(ClusterObjects objects) {
        this.objects = objects;
    }

    @Override
    public String name() {
        return "RuntimeClass";
    }

    @Override
    public void change(AdmissionRequest request) {
        if (!AdmissionRequests.isNew(request, KnownResources.PODS)) {
            return;
        }
        ObjectNode spec = AdmissionRequests.object(request).withObjectProperty("spec");
        String name = spec.path("runtimeClassName").asString("");
        if (name.isEmpty()) {
            return;
        }
        ObjectNode runtimeClass = objects.find(KnownResources.RUNTIME_CLASSES, "", name)
                .orElseThrow(() -> AdmissionRequests.forbidden(
                        request, "pod rejected: RuntimeClass \"%s\" not found".formatted(name)));
        JsonNode overhead = runtimeClass.path("overhead").path("podFixed");
        if (!overhead.isEmpty()) {
            if (!spec.path("overhead").isEmpty() && !spec.path("overhead").equals(overhead)) {
                throw AdmissionRequests.forbidden(
                        request, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
            }
            spec.set("overhead", overhead.deepCopy());
        }
        addScheduling(request, spec, runtimeClass.path("scheduling"));
    }

    @Override
    public void check(AdmissionRequest request) {
        if (!AdmissionRequests.isNew(request, KnownResources.PODS)
                || !Tree.has(AdmissionRequests.object(request), "spec", "overhead")) {
            return;
        }
        String name = Tree.text(AdmissionRequests.object(request), "spec", "runtimeClassName");
        boolean isDefined = !name.isEmpty()
                && objects.find(KnownResources.RUNTIME_CLASSES, "", name)
                        .filter(found -> Tree.has(found, "overhead"))
                        .isPresent();
        if (!isDefined) {
            throw AdmissionRequests.forbidden(
                    request, "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead");
        }
    }

    private static void addScheduling(AdmissionRequest request, ObjectNode spec, JsonNode scheduling) {
        for (var label : scheduling.path("nodeSelector").properties()) {
            ObjectNode selector = spec.withObjectProperty("nodeSelector");
            JsonNode own = selector.path(label.getKey());
            if (!own.isMissingNode() && !own.equals(label.getValue())) {
                throw AdmissionRequests.forbidden(
                        request,
                        "conflict: runtimeClass.scheduling.nodeSelector[%s] = %s; pod.spec.nodeSelector[%s] = %s"
                                .formatted(
                                        label.getKey(),
                                        label.getValue().asString(""),
                                        label.getKey(),
                                        own.asString("")));
            }
            selector.set(label.getKey(), label.getValue());
        }
        if (!scheduling.isMissingNode()) {
            List<JsonNode> all = new ArrayList<>(Tree.list(spec, "tolerations"));
            Tree.list(scheduling, "tolerations").forEach(each -> all.add(each.deepCopy()));
            spec.putArray("tolerations")
                    .addAll(all.size() > MAX_MERGED_TOLERATIONS ? new LinkedHashSet<>(all) : withoutRedundant(all));
        }
    }

    private static List<JsonNode> withoutRedundant(List<JsonNode> tolerations) {
        List<JsonNode> kept = new ArrayList<>();
        for (int i = 0; i < tolerations.size(); i++) {
            JsonNode each = tolerations.get(i);
            if (kept.stream().noneMatch(earlier -> covers(earlier, each))
                    && tolerations.stream()
                            .skip(i + 1L)
                            .noneMatch(later -> !later.equals(each) && covers(later, each))) {
                kept.add(each);
            }
        }
        return kept;
    }

    /** Returns true if the first toleration tolerates every taint that the second does, for at least as long. */
    private static boolean covers(JsonNode wide, JsonNode narrow) {
        boolean exists = Tree.text(wide, "operator").equals("Exists");
        String key = Tree.text(wide, "key");
        String effect = Tree.text(wide, "effect");
        boolean coversValue = exists
                || (Tree.text(narrow, "operator").equals("Equal")
                        && Tree.text(wide, "value").equals(Tree.text(narrow, "value")));
        return wide.equals(narrow)
                || (coversValue
                        && (key.equals(Tree.text(narrow, "key")) || (key.isEmpty() && exists))
                        && (effect.isEmpty() || effect.equals(Tree.text(narrow, "effect")))
                        && Tree.numberOr(Long.MAX_VALUE, wide, "tolerationSeconds")
                                >= Tree.numberOr(Long.MAX_VALUE, narrow, "tolerationSeconds"));
    }
}
