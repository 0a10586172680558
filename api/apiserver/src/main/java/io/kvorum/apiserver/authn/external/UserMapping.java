package io.kvorum.apiserver.authn.external;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.cel.CostBudget;
import io.kvorum.cel.EvaluationFailed;
import io.kvorum.cel.Expression;
import io.kvorum.cel.Scope;
import io.kvorum.cel.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Maps a token's claims to a user. Immutable.
 *
 * @param extra by the key of the user's extra attribute
 * @param requiredClaims claims that must have exactly these values
 * @param claimRules evaluated with the variable {@code claims}
 * @param userRules evaluated with the variable {@code user}, after mapping
 */
public record UserMapping(
        ClaimValue username,
        ClaimValue groups,
        ClaimValue uid,
        SortedMap<String, Expression> extra,
        SortedMap<String, String> requiredClaims,
        List<Rule> claimRules,
        List<Rule> userRules) {
    private static final String CREDENTIAL = "authentication.kubernetes.io/credential-id";

    private static final ValueType CLAIMS = type("claims", """
            {"type": "object", "additionalProperties": {"x-kubernetes-int-or-string": true}}
            """);
    private static final ValueType USER = type("user", """
            {"type": "object", "properties": {"username": {"type": "string"}, "uid": {"type": "string"},
             "groups": {"type": "array", "items": {"type": "string"}},
             "extra": {"type": "object", "additionalProperties": {"type": "array", "items": {"type": "string"}}}}}
            """);

    /** The variables of claim expressions. */
    static final Scope CLAIMS_SCOPE = Scope.EMPTY.with("claims", CLAIMS);

    /** The variables of user expressions. */
    static final Scope USER_SCOPE = Scope.EMPTY.with("user", USER);

    /**
     * A validation rule.
     *
     * @param message reported when the rule fails; empty for a generic message
     */
    public record Rule(String text, Expression expression, String message) {}

    private static ValueType type(String name, String schema) {
        return ValueType.of(name, JsonMapper.shared().readTree(schema), false).orElseThrow();
    }

    Caller caller(ObjectNode claims) throws TokenRejected {
        CostBudget budget = CostBudget.ofRequest();
        Map<String, ?> variables = Map.of("claims", CLAIMS.read(claims));
        String user = username(claims, variables, budget);
        List<String> named = texts(groups, claims, variables, budget, "groups");
        String id = String.join("", texts(uid, claims, variables, budget, "uid"));
        SortedMap<String, List<String>> further = extra(claims, variables, budget);
        require(claims);
        check(claimRules, variables, budget, "claim validation expression");
        Caller caller = new Caller(user, id, named, further);
        check(
                userRules,
                userRules.isEmpty() ? Map.of() : Map.of("user", USER.read(tree(caller))),
                budget,
                "user info validation rule");
        return caller;
    }

    private String username(ObjectNode claims, Map<String, ?> variables, CostBudget budget) throws TokenRejected {
        List<String> names = texts(username, claims, variables, budget, "username");
        if (names.size() != 1) {
            String claim = username instanceof ClaimValue.OfClaim(String name, String _) ? name : "";
            throw new TokenRejected(
                    claim.isEmpty()
                            ? "oidc: empty username via CEL expression is not allowed"
                            : "oidc: parse username claims \"%s\": claim not present".formatted(claim));
        }
        boolean isUnverified = username instanceof ClaimValue.OfClaim(String claim, String _)
                && claim.equals("email")
                && claims.has("email_verified")
                && !claims.path("email_verified").asBoolean(false);
        if (isUnverified) {
            throw new TokenRejected("oidc: email not verified");
        }
        return names.getFirst();
    }

    private static List<String> texts(
            ClaimValue value, ObjectNode claims, Map<String, ?> variables, CostBudget budget, String what)
            throws TokenRejected {
        try {
            List<String> texts = new ArrayList<>();
            for (String each : strings(value.of(claims, variables, budget), what)) {
                texts.add(value.prefix() + each);
            }
            return texts;
        } catch (EvaluationFailed e) {
            throw new TokenRejected("oidc: error evaluating %s claim expression: %s".formatted(what, e.getMessage()));
        }
    }

    /** Reads a string or a list of strings, skipping empty ones. */
    private static List<String> strings(JsonNode value, String what) throws TokenRejected {
        List<JsonNode> each = value.isArray() ? List.copyOf(value.values()) : List.of(value);
        List<String> strings = new ArrayList<>();
        for (JsonNode one : each) {
            if (!one.isString() && !one.isNull() && !one.isMissingNode()) {
                throw new TokenRejected("oidc: %s must be a string or a list of strings".formatted(what));
            }
            if (!one.stringValue("").isEmpty()) {
                strings.add(one.stringValue());
            }
        }
        return strings;
    }

    private SortedMap<String, List<String>> extra(ObjectNode claims, Map<String, ?> variables, CostBudget budget)
            throws TokenRejected {
        SortedMap<String, List<String>> found = new TreeMap<>();
        String id = Tree.text(claims, "jti");
        if (!id.isEmpty()) {
            found.put(CREDENTIAL, List.of("JTI=" + id));
        }
        for (Map.Entry<String, Expression> each : extra.entrySet()) {
            List<String> values = texts(
                    new ClaimValue.Computed(each.getValue()), claims, variables, budget, "extra " + each.getKey());
            if (!values.isEmpty()) {
                found.put(each.getKey(), values);
            }
        }
        return found;
    }

    private void require(ObjectNode claims) throws TokenRejected {
        for (Map.Entry<String, String> each : requiredClaims.entrySet()) {
            if (!claims.has(each.getKey())) {
                throw new TokenRejected("oidc: required claim %s not present in ID token".formatted(each.getKey()));
            }
            String found = Tree.text(claims, each.getKey());
            if (!found.equals(each.getValue())) {
                throw new TokenRejected("oidc: required claim %s value does not match. Got = %s, want = %s"
                        .formatted(each.getKey(), found, each.getValue()));
            }
        }
    }

    private static void check(List<Rule> rules, Map<String, ?> variables, CostBudget budget, String what)
            throws TokenRejected {
        for (Rule rule : rules) {
            String failure;
            try {
                if (rule.expression().isTrue(variables, budget)) {
                    continue;
                }
                failure = rule.message().isEmpty() ? "evaluated to false" : rule.message();
            } catch (EvaluationFailed e) {
                failure = String.valueOf(e.getMessage());
            }
            throw new TokenRejected("oidc: error evaluating %s: validation expression '%s' failed: %s"
                    .formatted(what, rule.text(), failure));
        }
    }

    private static ObjectNode tree(Caller caller) {
        ObjectNode user = Tree.object().put("username", caller.user()).put("uid", caller.uid());
        ArrayNode groups = user.putArray("groups");
        caller.groups().forEach(groups::add);
        ObjectNode extra = user.putObject("extra");
        caller.extra().forEach((key, values) -> {
            ArrayNode list = extra.putArray(key);
            values.forEach(list::add);
        });
        return user;
    }
}
