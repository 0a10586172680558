package io.kvorum.apiserver.authn.external;

import io.kvorum.cel.CostBudget;
import io.kvorum.cel.EvaluationFailed;
import io.kvorum.cel.Expression;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Derives a user attribute from a token's claims. Immutable. */
public sealed interface ClaimValue {
    /** The attribute is not mapped. */
    record None() implements ClaimValue {}

    /** @param prefix prepended, so that a token cannot name the cluster's own users and groups */
    record OfClaim(String claim, String prefix) implements ClaimValue {}

    record Computed(Expression expression) implements ClaimValue {}

    /** @return a missing node if the token lacks the claim */
    default JsonNode of(ObjectNode claims, Map<String, ?> variables, CostBudget budget) throws EvaluationFailed {
        return switch (this) {
            case None() -> MissingNode.getInstance();
            case OfClaim(String claim, String _) -> claims.path(claim);
            case Computed(Expression expression) -> expression.json(variables, budget);
        };
    }

    default String prefix() {
        return this instanceof OfClaim(String _, String prefix) ? prefix : "";
    }
}
