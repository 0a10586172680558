package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.apply.FieldManager;
import io.kvorum.apimachinery.apply.FieldOwnership;
import io.kvorum.apimachinery.patch.JsonPatch;
import io.kvorum.apimachinery.patch.MergePatch;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.dynamic.MatchConditions;
import io.kvorum.apiserver.admission.policy.MatchingPolicies.Concerned;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.Reinvocation;
import io.kvorum.cel.CostBudget;
import io.kvorum.cel.EvaluationFailed;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.extension.PolicyExpressions;
import io.kvorum.kinds.extension.PolicyExpressions.Mutation;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Applies MutatingAdmissionPolicies to an object in sequence. Thread-safe. */
final class MutatingPolicies implements AdmissionPlugin {
    private static final FieldManager NOBODY = new FieldManager("", "");

    private final MatchingPolicies policies;
    private final ServedKinds kinds;

    MutatingPolicies(MatchingPolicies policies, ServedKinds kinds) {
        this.policies = policies;
        this.kinds = kinds;
    }

    @Override
    public String name() {
        return "MutatingAdmissionPolicy";
    }

    @Override
    public void change(AdmissionRequest request) {
        if (request.object() != null) {
            policies.each(request, this::ask);
        }
    }

    /** Applies a matching policy. A policy is reinvoked only if its reinvocationPolicy requests reinvocation. */
    private void ask(Concerned concerned) {
        Reinvocation again = concerned.request().context().reinvocation();
        String id = "policy/%s/%s"
                .formatted(concerned.policy().name(), concerned.binding().name());
        if (!again.isDue(id)) {
            return;
        }
        try {
            PolicyExpressions expressions = concerned.policy().expressions();
            CostBudget budget = CostBudget.ofRequest();
            Map<String, Object> values = concerned.values();
            if (!MatchConditions.areMet(expressions.conditions(), values, budget)) {
                return;
            }
            for (Mutation mutation : expressions.mutations()) {
                if (change(mutation, values, concerned, budget)) {
                    again.changed();
                    values = concerned.values();
                }
            }
            if (Tree.text(concerned.policy().spec(), "reinvocationPolicy").equals("IfNeeded")) {
                again.saw(id);
            }
        } catch (EvaluationFailed e) {
            concerned.failed(String.valueOf(e.getMessage()));
        } catch (ApiException e) {
            concerned.failed("the mutation cannot be applied to the object: " + e.getMessage());
        }
    }

    /** @return whether the object changed */
    private boolean change(Mutation mutation, Map<String, Object> values, Concerned concerned, CostBudget budget)
            throws EvaluationFailed {
        AdmissionRequest seen = concerned.seen();
        ObjectNode object = seen.object();
        JsonNode made = mutation.change().json(values, budget);
        if (object == null) {
            return false;
        }
        if (mutation.isPatch()) {
            return concerned.replace(JsonPatch.of(made).applyTo(object));
        }
        if (made instanceof ObjectNode configuration) {
            return concerned.replace(applied(configuration, object, seen.type()));
        }
        throw ApiException.badRequest("an apply configuration must evaluate to an Object{}");
    }

    /** Merges like server-side apply, but the fields belong to the caller. A subresource's kind, such as Scale, has no lists to merge. */
    private ObjectNode applied(ObjectNode configuration, ObjectNode object, ResourceType type) {
        if (!Tree.text(object, "kind").equals(type.kind())) {
            return new MergePatch(configuration).applyTo(object);
        }
        ObjectNode live = object.deepCopy();
        JsonNode owners = Tree.ensureObject(live, "metadata").remove("managedFields");
        configuration.put("apiVersion", type.groupVersion().apiVersion()).put("kind", type.kind());
        ObjectNode merged = new FieldOwnership(kinds.now()).apply(type, live, configuration, NOBODY, true, "");
        ObjectNode metadata = Tree.ensureObject(merged, "metadata");
        metadata.remove("managedFields");
        if (owners != null) {
            metadata.set("managedFields", owners);
        }
        return merged;
    }
}
