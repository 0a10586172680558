package io.kvorum.apimachinery.validation;

import io.kvorum.apimachinery.naming.Names;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates a list of standard conditions ({@code metav1.Condition}). Thread-safe. */
public final class ConditionRules {
    private static final Pattern REASON = Pattern.compile("[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?");
    private static final int MAX_REASON_BYTES = 1024;
    private static final int MAX_MESSAGE_BYTES = 32 * 1024;

    private ConditionRules() {}

    public static void check(Field conditions) {
        Set<String> types = new HashSet<>();
        for (Field condition : conditions.items()) {
            Field type = condition.get("type");
            if (!types.add(type.text())) {
                type.duplicate();
            }
            type.check(Names::qualified);
            condition.get("status").oneOf(List.of("False", "True", "Unknown"));
            condition.get("observedGeneration").notNegative();
            if (condition.get("lastTransitionTime").isEmpty()) {
                condition.get("lastTransitionTime").required("must be set");
            }
            reason(condition.get("reason"));
            condition.get("message").maxBytes(MAX_MESSAGE_BYTES);
        }
    }

    private static void reason(Field reason) {
        if (reason.isEmpty()) {
            reason.required("must be set");
        } else if (!REASON.matcher(reason.text()).matches()) {
            reason.invalid("a condition reason must start with alphabetic character, optionally followed by a string of"
                    + " alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g."
                    + " 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used"
                    + " for validation is '" + REASON + "')");
        }
        reason.maxBytes(MAX_REASON_BYTES);
    }
}
