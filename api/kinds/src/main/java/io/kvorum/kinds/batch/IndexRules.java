package io.kvorum.kinds.batch;

import io.kvorum.apimachinery.validation.Field;
import java.util.List;

/** Validates the completion mode of a Job and the fields that only Indexed Jobs have. Stateless. */
final class IndexRules {
    static final int MANY_COMPLETIONS = 100_000;
    static final int MAX_OF_MANY = 10_000;
    private static final int MAX_AT_ONCE = 100_000;
    private static final int MAX_RULES = 20;
    private static final int MAX_INDEXES_BYTES = 64 * 1024;
    private static final String NEEDS_INDEXES = "requires indexed completion mode";

    private IndexRules() {}

    static void check(Field spec) {
        Field mode = spec.get("completionMode");
        mode.oneOfIfPresent(List.of("NonIndexed", "Indexed"));
        if (spec.get("maxFailedIndexes").isPresent()
                && !spec.get("backoffLimitPerIndex").isPresent()) {
            spec.get("backoffLimitPerIndex").required("when maxFailedIndexes is specified");
        }
        if (mode.is("Indexed")) {
            limits(spec);
            spec.get("successPolicy")
                    .ifPresent(policy -> successPolicy(
                            policy.get("rules"), spec.get("completions").number()));
            return;
        }
        spec.get("successPolicy").ifPresent(policy -> policy.invalid(NEEDS_INDEXES));
        if (!mode.isPresent() || mode.is("NonIndexed")) {
            spec.get("backoffLimitPerIndex").ifPresent(limit -> limit.invalid(NEEDS_INDEXES));
            spec.get("maxFailedIndexes").ifPresent(limit -> limit.invalid(NEEDS_INDEXES));
        }
    }

    private static void limits(Field spec) {
        Field completions = spec.get("completions");
        Field maxFailed = spec.get("maxFailedIndexes");
        if (!completions.isPresent()) {
            completions.required("when completion mode is Indexed");
        } else if (maxFailed.isPresent() && maxFailed.number() > completions.number()) {
            maxFailed.invalid("must be less than or equal to completions");
        }
        atMost(spec.get("parallelism"), MAX_AT_ONCE, " when completion mode is Indexed");
        atMost(maxFailed, MAX_AT_ONCE, "");
        if (completions.number() > MANY_COMPLETIONS
                && spec.get("backoffLimitPerIndex").isPresent()) {
            if (!maxFailed.isPresent()) {
                maxFailed.required("must be specified when completions is above " + MANY_COMPLETIONS);
            }
            String when =
                    " when completions are above %d and used with backoff limit per index".formatted(MANY_COMPLETIONS);
            atMost(spec.get("parallelism"), MAX_OF_MANY, when);
            atMost(maxFailed, MAX_OF_MANY, when);
        }
    }

    private static void atMost(Field field, long limit, String detail) {
        if (field.isPresent() && field.number() > limit) {
            field.invalid("must be less than or equal to " + limit + detail);
        }
    }

    private static void successPolicy(Field rules, long completions) {
        if (rules.isEmpty()) {
            rules.required("at least one rules must be specified when the successPolicy is specified");
        }
        rules.maxItems(MAX_RULES);
        for (Field rule : rules.items()) {
            Field count = rule.get("succeededCount");
            if (rule.isEmpty()) {
                rule.required("at least one of succeededCount or succeededIndexes must be specified");
            }
            count.notNegative();
            atMost(count, completions, " (the number of specified completions)");
            if (rule.get("succeededIndexes").isPresent()) {
                rule.get("succeededIndexes").maxBytes(MAX_INDEXES_BYTES);
                atMost(
                        count,
                        Indexes.check(rule, "succeededIndexes", completions).count(),
                        " (the number of indexes in the specified succeededIndexes field)");
            }
        }
    }
}
