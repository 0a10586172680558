package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.validation.Field;
import java.util.List;

/** Validates a container's own restart policy and restart rules. Stateless. */
final class RestartPolicyRules {
    private static final int MAX_RULES = 20;
    private static final int MAX_CODES = 255;

    private RestartPolicyRules() {}

    static void check(Field container) {
        Field policy = container.get("restartPolicy");
        Field rules = container.get("restartPolicyRules");
        policy.oneOfIfPresent(List.of("Always", "Never", "OnFailure"));
        if (!policy.isPresent() && !rules.isEmpty()) {
            policy.required("must be set where `restartPolicyRules` is");
        }
        rules.maxItems(MAX_RULES);
        for (Field rule : rules.items()) {
            rule.get("action").requireOneOf(List.of("Restart"));
            Field codes = rule.get("exitCodes");
            if (codes.isPresent()) {
                codes.get("operator").requireOneOf(List.of("In", "NotIn"));
                codes.get("values").maxItems(MAX_CODES);
            } else {
                codes.required("");
            }
        }
    }
}
