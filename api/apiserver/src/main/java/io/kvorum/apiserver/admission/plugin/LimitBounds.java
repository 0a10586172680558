package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.pod.ResourceRules;
import io.kvorum.model.Quantity;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** One item of a LimitRange: the bounds for a Container, Pod or PersistentVolumeClaim. Violations use upstream's wording. Immutable. */
record LimitBounds(String type, JsonNode limit) {
    private static final String UNSPECIFIED = "%s %s usage per %s is %s.  No %s is specified";
    private static final String BROKEN = "%s %s usage per %s is %s, but %s is %s";

    /** @param limits null for an object without limits, such as a claim */
    List<String> violations(Map<String, Quantity> requests, @Nullable Map<String, Quantity> limits) {
        List<String> violations = new ArrayList<>();
        Map<String, Quantity> upper = limits == null ? Map.of() : limits;
        each("min", (name, least) -> {
            Quantity request = requests.get(name);
            Quantity most = upper.get(name);
            if (request == null) {
                violations.add(UNSPECIFIED.formatted("minimum", name, type, least, "request"));
            } else if (request.compareTo(least) < 0) {
                violations.add(BROKEN.formatted("minimum", name, type, least, "request", request));
            } else if (most != null && most.compareTo(least) < 0) {
                violations.add(BROKEN.formatted("minimum", name, type, least, "limit", most));
            }
        });
        each("max", (name, most) -> {
            String field = limits == null ? "request" : "limit";
            Quantity specified = limits == null ? requests.get(name) : limits.get(name);
            Quantity request = requests.get(name);
            if (specified == null) {
                violations.add(UNSPECIFIED.formatted("maximum", name, type, most, field));
            } else if (specified.compareTo(most) > 0) {
                violations.add(BROKEN.formatted("maximum", name, type, most, field, specified));
            } else if (request != null && request.compareTo(most) > 0) {
                violations.add(BROKEN.formatted("maximum", name, type, most, "request", request));
            }
        });
        each(
                "maxLimitRequestRatio",
                (name, ratio) -> ratio(name, ratio, requests.get(name), upper.get(name), violations));
        return violations;
    }

    private void ratio(
            String name, Quantity most, @Nullable Quantity request, @Nullable Quantity limit, List<String> violations) {
        String prefix = "%s max limit to request ratio per %s is %s, but ".formatted(name, type, most);
        if (request == null || request.isZero()) {
            violations.add(prefix + "no request is specified or request is 0");
        } else if (limit == null || limit.isZero()) {
            violations.add(prefix + "no limit is specified or limit is 0");
        } else {
            BigDecimal ratio = limit.amount().divide(request.amount(), MathContext.DECIMAL64);
            if (ratio.compareTo(most.amount()) > 0) {
                violations.add(prefix + "provided ratio is %f".formatted(ratio));
            }
        }
    }

    private void each(String field, BiConsumer<String, Quantity> check) {
        Tree.at(limit, field)
                .forEachEntry((name, amount) ->
                        ResourceRules.quantity(Tree.scalar(amount)).ifPresent(bound -> check.accept(name, bound)));
    }
}
