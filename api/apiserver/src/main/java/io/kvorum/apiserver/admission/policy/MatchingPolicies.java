package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.dynamic.MatchCriteria;
import io.kvorum.apiserver.admission.dynamic.RequestMatcher;
import io.kvorum.apiserver.admission.dynamic.RequestValues;
import io.kvorum.apiserver.admission.dynamic.RequestVersions;
import io.kvorum.apiserver.admission.policy.Policy.Binding;
import io.kvorum.apiserver.admission.policy.Policy.Misconfigured;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.cel.CostBudget;
import io.kvorum.cel.Expression;
import io.kvorum.cel.LazyValues;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Finds the policies of one type that match a request, and prepares their CEL variables. Thread-safe. */
final class MatchingPolicies {
    private final String sort;
    private final PolicyWatcher feed;
    private final ServedKinds kinds;
    private final ClusterObjects objects;
    private final Authorizer authorizer;

    /** @param sort the policy kind for messages, such as {@code ValidatingAdmissionPolicy} */
    MatchingPolicies(
            String sort, PolicyWatcher feed, ServedKinds kinds, ClusterObjects objects, Authorizer authorizer) {
        this.sort = sort;
        this.feed = feed;
        this.kinds = kinds;
        this.objects = objects;
        this.authorizer = authorizer;
    }

    /** A matching policy, evaluated once per binding and parameter. Not thread-safe. */
    final class Concerned {
        private final Request request;
        private final Policy policy;
        private final Binding binding;
        private final ResourceType type;
        private final @Nullable ObjectNode parameters;

        private Concerned(
                Request request, Policy policy, Binding binding, ResourceType type, @Nullable ObjectNode parameters) {
            this.request = request;
            this.policy = policy;
            this.binding = binding;
            this.type = type;
            this.parameters = parameters;
        }

        AdmissionRequest request() {
            return request.asked;
        }

        Policy policy() {
            return policy;
        }

        Binding binding() {
            return binding;
        }

        /** Returns the current request in the API version that the policy matched. */
        AdmissionRequest seen() {
            return request.versions.seenAs(type);
        }

        /** @see RequestVersions#replace */
        boolean replace(ObjectNode changed) {
            return request.versions.replace(changed, type);
        }

        /** Returns the current values of the CEL variables. */
        Map<String, Object> values() {
            Map<String, Object> values = RequestValues.of(request.asked, seen(), authorizer);
            values.put(
                    "namespaceObject",
                    RequestValues.value(request.matcher.namespace().orElse(null)));
            values.put("params", RequestValues.value(parameters));
            values.put("variables", variables(policy.expressions().variables(), values));
            return values;
        }

        /** Applies the {@code failurePolicy} to a policy that cannot be evaluated. */
        void failed(String why) {
            MatchingPolicies.this.failed(request.asked, policy, binding, why);
        }

        ApiException rejection(String why) {
            return MatchingPolicies.this.rejection(request.asked, policy, binding, why);
        }
    }

    private record Request(AdmissionRequest asked, Kinds kinds, RequestMatcher matcher, RequestVersions versions) {}

    /** @throws ApiException 403 if the policies are not loaded yet, or any error that {@code asker} throws */
    void each(AdmissionRequest asked, Consumer<Concerned> asker) {
        if (RequestMatcher.isExempt(asked)) {
            return;
        }
        feed.firstRead().await(asked);
        List<Policy> inForce = feed.inForce();
        if (inForce.isEmpty()) {
            return;
        }
        Kinds now = kinds.now();
        Request request =
                new Request(asked, now, new RequestMatcher(asked, now, objects), new RequestVersions(asked, now));
        for (Policy policy : inForce) {
            try {
                Optional<ResourceType> type = find(policy.constraints(), request);
                if (type.isPresent()) {
                    policy.bindings().forEach(binding -> ask(policy, binding, type.get(), request, asker));
                }
            } catch (Misconfigured e) {
                failed(asked, policy, null, "failed to configure policy: " + e.getMessage());
            }
        }
    }

    /** Returns the API version of the resource that the criteria match; empty if they do not match the request. */
    private static Optional<ResourceType> find(MatchCriteria criteria, Request request) throws Misconfigured {
        Optional<ResourceType> found = request.matcher.find(criteria);
        if (found.isPresent() && !criteria.problems().isEmpty()) {
            throw new Misconfigured(criteria.problems().getFirst());
        }
        return found;
    }

    private void ask(Policy policy, Binding binding, ResourceType type, Request request, Consumer<Concerned> asker) {
        List<Optional<ObjectNode>> parameters;
        try {
            if (find(binding.resources(), request).isEmpty()) {
                return;
            }
            parameters = Parameters.of(policy, binding, request.asked.namespace(), request.kinds, objects);
        } catch (Misconfigured e) {
            failed(request.asked, policy, binding, "failed to configure binding: " + e.getMessage());
            return;
        }
        for (Optional<ObjectNode> each : parameters) {
            asker.accept(new Concerned(request, policy, binding, type, each.orElse(null)));
        }
    }

    private void failed(AdmissionRequest request, Policy policy, @Nullable Binding binding, String why) {
        if (!policy.mayFail()) {
            ApiStatus status = rejection(request, policy, binding, why).status();
            throw new ApiException(new ApiStatus(422, "Invalid", status.message(), status.details()));
        }
    }

    private ApiException rejection(AdmissionRequest request, Policy policy, @Nullable Binding binding, String why) {
        String text = "%s '%s'%s denied request: %s"
                .formatted(
                        sort,
                        policy.name(),
                        binding == null ? "" : " with binding '%s'".formatted(binding.name()),
                        why);
        GroupVersionResource resource = request.type().id();
        ApiStatus plain =
                ApiException.forbidden(resource, request.displayName(), text).status();
        // kubectl shows only the causes of an Invalid error
        List<Cause> causes = List.of(new Cause("", text, ""));
        Details details = new Details(request.displayName(), resource.group(), resource.resource(), "", causes, 0);
        return new ApiException(new ApiStatus(plain.code(), plain.reason(), plain.message(), details));
    }

    private static LazyValues variables(Map<String, Expression> variables, Map<String, Object> values) {
        CostBudget budget = CostBudget.ofRequest();
        Map<String, Object> seen = new HashMap<>(values);
        LazyValues computed = new LazyValues(name -> {
            Expression variable = variables.get(name);
            return variable == null ? null : variable.evaluate(seen, budget);
        });
        seen.put("variables", computed);
        return computed;
    }
}
