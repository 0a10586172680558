package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionKind;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.LookupResult;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteAdmission;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.registry.request.WriteScope;
import java.io.IOException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Handles the {@code eviction} subresource: deletes a pod if its PodDisruptionBudget allows it. Thread-safe. */
final class Evictions {
    private static final GroupVersionResource BUDGETS =
            new GroupVersionResource("policy", "v1", "poddisruptionbudgets");
    /** The Eviction kind, which clients may also send as policy/v1beta1. */
    private static final DecodeTarget EVICTION =
            new DecodeTarget(new GroupVersionKind("policy", "v1", "Eviction"), "io.k8s.api.policy.v1.Eviction", true);

    private static final Set<String> PHASES_WITHOUT_BUDGET = Set.of("Succeeded", "Failed", "Pending");
    /** The time that the disruption controller may need to process a changed budget. */
    private static final int COUNTING_SECONDS = 10;
    /** Omits Retry-After. With that header, client-go retries silently and its caller would not see the error. */
    private static final int NO_RETRY = 0;

    private static final int MAX_DISRUPTED_PODS = 2000;

    private final Registry registry;
    private final RequestDecoder bodies;
    private final ResponseWriter answers;
    private final InstantSource clock;

    Evictions(Registry registry, RequestDecoder bodies, ResponseWriter answers, InstantSource clock) {
        this.registry = registry;
        this.bodies = bodies;
        this.answers = answers;
        this.clock = clock;
    }

    void evict(ResourceRequest call) throws IOException {
        ObjectNode eviction = bodies.object(call, EVICTION);
        boolean isDryRun = call.isDryRun()
                || !Tree.list(eviction, "deleteOptions", "dryRun").isEmpty();

        new RequestAdmission(call, Operation.CREATE, isDryRun).admit(eviction);
        if (!Tree.text(eviction, "metadata", "name").equals(call.info().name())) {
            throw ApiException.badRequest("name in URL does not match name in Eviction object");
        }
        LookupResult found = registry.seek(call.path(), "");
        registry.requireCurrent(found.staleSince());
        ObjectNode pod = registry.tree(
                call.type(), found.object().orElseThrow(() -> call.path().notFound()));
        DeleteOptions options = RequestDecoder.deleteOptions(Tree.at(eviction, "deleteOptions"));
        options.checkPreconditions(call.path(), pod);
        boolean isFree = PHASES_WITHOUT_BUDGET.contains(Tree.text(pod, "status", "phase"))
                || Tree.has(pod, "metadata", "deletionTimestamp");
        if (!isFree) {
            spend(call, pod, isDryRun);
        }
        WriteOptions writing = new WriteOptions(isDryRun, call.term(), WriteAdmission.OPEN);
        registry.update(call.path(), WriteScope.SERVER, current -> marked(call, current, options), writing);
        // Adding the condition changed the pod's resourceVersion, so the UID identifies the pod from here on.
        registry.delete(
                call.path(),
                new DeleteOptions(options.graceSeconds(), options.propagation(), Tree.text(pod, "metadata", "uid"), ""),
                writing);
        answers.status(call, new ApiStatus(201, "", "", null));
    }

    /** Adds the disruption condition to the pod, so that a Job's podFailurePolicy can distinguish an eviction from a failure. */
    private ObjectNode marked(ResourceRequest call, ObjectNode pod, DeleteOptions options) {
        options.checkPreconditions(call.path(), pod);
        Conditions.set(Tree.ensureObject(pod, "status"), "DisruptionTarget", "True", clock.instant())
                .put("reason", "EvictionByEvictionAPI")
                .put("message", "Eviction API: evicting");
        return pod;
    }

    private void spend(ResourceRequest call, ObjectNode pod, boolean isDryRun) {
        ResourceType type = registry.type(BUDGETS);
        List<ObjectNode> budgets = new ArrayList<>();
        ObjectList all = registry.list(type, ListOptions.ALL.in(call.namespace()));
        registry.requireCurrent(all.staleSince());
        for (StoredObject item : all.items()) {
            ObjectNode budget = registry.tree(type, item);
            if (LabelSelector.of(Tree.at(budget, "spec", "selector"))
                    .matches(Tree.textMap(pod, "metadata", "labels"))) {
                budgets.add(budget);
            }
        }
        if (budgets.size() > 1) {
            throw ApiException.unclassified(
                    "This pod has more than one PodDisruptionBudget, which the eviction subresource"
                            + " does not support.");
        }
        if (!budgets.isEmpty() && !mayIgnore(budgets.getFirst(), pod)) {
            String budget = Tree.text(budgets.getFirst(), "metadata", "name");
            registry.update(
                    new ObjectPath(type, call.namespace(), budget),
                    WriteScope.STATUS,
                    current -> spent(current, Tree.text(pod, "metadata", "name")),
                    new WriteOptions(isDryRun, call.term(), WriteAdmission.OPEN));
        }
    }

    /**
     * Returns true if the pod may be evicted without counting against the budget. A pod that is not ready does not contribute to
     * availability.
     */
    private static boolean mayIgnore(ObjectNode budget, ObjectNode pod) {
        boolean isReady = false;
        for (JsonNode condition : Tree.list(pod, "status", "conditions")) {
            isReady |= Tree.text(condition, "type").equals("Ready")
                    && Tree.text(condition, "status").equals("True");
        }
        if (isReady) {
            return false;
        }
        boolean isHealthy =
                Tree.number(budget, "status", "currentHealthy") >= Tree.number(budget, "status", "desiredHealthy")
                        && Tree.number(budget, "status", "desiredHealthy") > 0;
        return Tree.text(budget, "spec", "unhealthyPodEvictionPolicy").equals("AlwaysAllow") || isHealthy;
    }

    private ObjectNode spent(ObjectNode budget, String pod) {
        String name = Tree.text(budget, "metadata", "name");
        if (Tree.number(budget, "status", "observedGeneration") < Tree.number(budget, "metadata", "generation")) {
            throw rejected(
                    "The disruption budget %s is still being processed by the server.".formatted(name),
                    COUNTING_SECONDS);
        }
        if (Tree.at(budget, "status", "disruptedPods").size() > MAX_DISRUPTED_PODS) {
            throw ApiException.forbidden(
                    BUDGETS, name, "DisruptedPods map too big - too many evictions not confirmed by PDB controller");
        }
        long allowed = Tree.number(budget, "status", "disruptionsAllowed");
        if (allowed <= 0) {
            throw rejected(
                    "The disruption budget %s needs %d healthy pods and has %d currently"
                            .formatted(
                                    name,
                                    Tree.number(budget, "status", "desiredHealthy"),
                                    Tree.number(budget, "status", "currentHealthy")),
                    NO_RETRY);
        }
        ObjectNode status = Tree.ensureObject(budget, "status");
        status.put("disruptionsAllowed", allowed - 1);
        if (allowed == 1) {
            Conditions.set(status, "DisruptionAllowed", "False", clock.instant())
                    .put("observedGeneration", Tree.number(status, "observedGeneration"))
                    .put("reason", "InsufficientPods")
                    .put("message", "");
        }
        Tree.ensureObject(status, "disruptedPods")
                .put(pod, clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        return budget;
    }

    private static ApiException rejected(String why, int retrySeconds) {
        return new ApiException(new ApiStatus(
                429,
                "TooManyRequests",
                "Cannot evict pod as it would violate the pod's disruption budget.",
                new Details("", "", "", "", List.of(new Cause("DisruptionBudget", why, "")), retrySeconds)));
    }
}
