package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.dynamic.DynamicAdmissionMetrics;
import io.kvorum.apiserver.admission.policy.MatchingPolicies.Concerned;
import io.kvorum.apiserver.admission.policy.Policy.Binding;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects the ValidatingAdmissionPolicy failures of one request. All policies run, so that warnings and audit annotations are complete;
 * the first denial is returned. Not thread-safe.
 */
final class ValidationFailures {
    private static final String FAILURES = "validation.policy.admission.k8s.io/validation_failure";

    /**
     * One failed validation.
     *
     * @param index of the expression
     * @param reason of the denial; empty for {@code Invalid}
     * @param error the metric label
     */
    record Finding(int index, String message, String reason, String error, Duration took) {}

    private final AdmissionContext context;
    private final DynamicAdmissionMetrics metrics;
    private final ArrayNode audited = Tree.array();
    private @Nullable ApiException rejection;

    ValidationFailures(AdmissionContext context, DynamicAdmissionMetrics metrics) {
        this.context = context;
        this.metrics = metrics;
    }

    /** Applies the binding's validation actions. */
    void add(Finding finding, Concerned concerned) {
        Binding binding = concerned.binding();
        String policy = concerned.policy().name();
        for (String action : binding.actions()) {
            switch (action) {
                case "Audit" -> audit(finding, policy, binding);
                case "Warn" ->
                    context.warn("Validation failed for ValidatingAdmissionPolicy '%s' with binding '%s': %s"
                            .formatted(policy, binding.name(), finding.message));
                default -> reject(rejection(finding, concerned));
            }
            count(finding, concerned, action.toLowerCase(Locale.ROOT));
        }
    }

    /** Handles an error in a policy whose {@code failurePolicy} is Ignore. */
    void passOver(Finding finding, Concerned concerned) {
        count(finding, concerned, "allow");
    }

    private void count(Finding finding, Concerned concerned, String action) {
        metrics.checked(concerned.policy().name(), concerned.binding().name(), finding.error, action, finding.took);
    }

    private void audit(Finding finding, String policy, Binding binding) {
        ObjectNode failure = Tree.object()
                .put("message", finding.message)
                .put("policy", policy)
                .put("binding", binding.name())
                .put("expressionIndex", finding.index);
        binding.actions().forEach(failure.putArray("validationActions")::add);
        audited.add(failure);
    }

    void reject(ApiException other) {
        rejection = rejection == null ? other : rejection;
    }

    private static ApiException rejection(Finding finding, Concerned concerned) {
        ApiStatus plain = concerned.rejection(finding.message).status();
        int code = switch (finding.reason) {
            case "Unauthorized" -> 401;
            case "Forbidden" -> 403;
            case "RequestEntityTooLarge" -> 413;
            default -> 422;
        };
        return new ApiException(new ApiStatus(
                code, finding.reason.isEmpty() ? "Invalid" : finding.reason, plain.message(), plain.details()));
    }

    /** @throws ApiException if the request is denied */
    void conclude() {
        if (!audited.isEmpty()) {
            context.note(FAILURES, audited.toString());
        }
        if (rejection != null) {
            throw rejection;
        }
    }
}
