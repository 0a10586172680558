package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.dynamic.DynamicAdmissionMetrics;
import io.kvorum.apiserver.admission.dynamic.MatchConditions;
import io.kvorum.apiserver.admission.policy.MatchingPolicies.Concerned;
import io.kvorum.apiserver.admission.policy.ValidationFailures.Finding;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.cel.CostBudget;
import io.kvorum.cel.EvaluationFailed;
import io.kvorum.cel.Expression;
import io.kvorum.kinds.extension.PolicyExpressions;
import io.kvorum.kinds.extension.PolicyExpressions.Validation;
import java.time.Duration;
import java.util.Map;

/** Evaluates ValidatingAdmissionPolicies. Thread-safe. */
final class ValidatingPolicies implements AdmissionPlugin {
    private static final int LONGEST_MESSAGE = 5 * 1024;
    private static final int LONGEST_NOTE = 10 * 1024;

    private final MatchingPolicies policies;
    private final DynamicAdmissionMetrics metrics;

    ValidatingPolicies(MatchingPolicies policies, DynamicAdmissionMetrics metrics) {
        this.policies = policies;
        this.metrics = metrics;
    }

    @Override
    public String name() {
        return "ValidatingAdmissionPolicy";
    }

    @Override
    public void check(AdmissionRequest request) {
        ValidationFailures findings = new ValidationFailures(request.context(), metrics);
        try {
            policies.each(request, concerned -> ask(concerned, findings));
        } catch (ApiException e) {
            findings.reject(e);
        }
        findings.conclude();
    }

    private static void ask(Concerned concerned, ValidationFailures findings) {
        Check check;
        try {
            check = new Check(concerned, findings);
        } catch (ApiException e) {
            concerned.failed("failed to convert the object for the policy: " + e.getMessage());
            return;
        }
        check.run();
    }

    /** One policy with one binding and parameter. */
    private static final class Check {
        private final Concerned concerned;
        private final ValidationFailures findings;
        private final Map<String, Object> values;
        private final CostBudget budget = CostBudget.ofRequest();

        Check(Concerned concerned, ValidationFailures findings) {
            this.concerned = concerned;
            this.findings = findings;
            this.values = concerned.values();
        }

        void run() {
            PolicyExpressions expressions = concerned.policy().expressions();
            long start = System.nanoTime();
            try {
                if (!MatchConditions.areMet(expressions.conditions(), values, budget)) {
                    return;
                }
            } catch (EvaluationFailed e) {
                unanswered(0, String.valueOf(e.getMessage()), e, start);
                return;
            }
            for (int i = 0; i < expressions.validations().size(); i++) {
                validate(expressions.validations().get(i), i);
            }
            expressions.notes().forEach(this::note);
        }

        private void validate(Validation validation, int index) {
            long start = System.nanoTime();
            try {
                if (!validation.test().isTrue(values, budget)) {
                    String reason = Tree.text(validation.rule(), "reason");
                    findings.add(
                            new Finding(index, message(validation), reason, "invalid_error", since(start)), concerned);
                }
            } catch (EvaluationFailed e) {
                String why = "expression '%s' resulted in error: %s"
                        .formatted(Tree.text(validation.rule(), "expression"), e.getMessage());
                unanswered(index, why, e, start);
            }
        }

        /** Handles an evaluation error, which fails the validation unless the failurePolicy is Ignore. */
        private void unanswered(int index, String why, EvaluationFailed failure, long start) {
            Finding finding = new Finding(index, why, "", error(failure), since(start));
            if (concerned.policy().mayFail()) {
                findings.passOver(finding, concerned);
            } else {
                findings.add(finding, concerned);
            }
        }

        private static String error(EvaluationFailed failure) {
            boolean isUncompiled = String.valueOf(failure.getMessage()).startsWith("compilation");
            return failure instanceof EvaluationFailed.TooExpensive
                    ? "out_of_budget"
                    : isUncompiled ? "compile_error" : "invalid_error";
        }

        private static Duration since(long start) {
            return Duration.ofNanos(System.nanoTime() - start);
        }

        private String message(Validation validation) {
            if (validation.message() != null) {
                try {
                    String text = String.valueOf(validation.message().evaluate(values, budget))
                            .strip();
                    if (!text.isEmpty() && text.length() <= LONGEST_MESSAGE && !text.contains("\n")) {
                        return text;
                    }
                } catch (EvaluationFailed e) {
                    // fall back to the static message
                }
            }
            String plain = Tree.text(validation.rule(), "message").strip();
            return plain.isEmpty()
                    ? "failed expression: "
                            + Tree.text(validation.rule(), "expression").strip()
                    : plain;
        }

        /**
         * Evaluates an audit annotation. An evaluation error is handled by the policy's {@code failurePolicy}, not by the binding's
         * actions.
         */
        private void note(String key, Expression value) {
            try {
                Object text = value.evaluate(values, budget);
                if (text instanceof String note && !note.isBlank()) {
                    String kept = note.strip();
                    concerned
                            .request()
                            .context()
                            .note(
                                    concerned.policy().name() + "/" + key,
                                    kept.substring(0, Math.min(kept.length(), LONGEST_NOTE)));
                }
            } catch (EvaluationFailed e) {
                if (!concerned.policy().mayFail()) {
                    findings.reject(concerned.rejection(String.valueOf(e.getMessage())));
                }
            }
        }
    }
}
