package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apiserver.admission.dynamic.MatchCriteria;
import io.kvorum.kinds.extension.PolicyExpressions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** An admission policy and its bindings. Its expressions are compiled at the first matching request. Thread-safe. */
final class Policy {
    private final ObjectNode tree;
    private final MatchCriteria constraints;
    private final List<Binding> bindings;
    private volatile @Nullable PolicyExpressions compiled;

    /** Binds a policy to resources and parameters. */
    record Binding(String name, JsonNode spec, MatchCriteria resources) {
        static Binding of(ObjectNode tree) {
            JsonNode spec = Tree.at(tree, "spec");
            return new Binding(
                    Tree.text(tree, "metadata", "name"), spec, MatchCriteria.ofPolicy(Tree.at(spec, "matchResources")));
        }

        /** The validation actions: {@code Deny}, {@code Warn}, {@code Audit}. */
        List<String> actions() {
            return Tree.texts(spec, "validationActions");
        }
    }

    /** Thrown when a policy or its parameters are misconfigured. */
    static final class Misconfigured extends Exception {
        private static final long serialVersionUID = 1;

        Misconfigured(String message) {
            super(message);
        }
    }

    /** @param tree the policy object; must not be modified afterwards */
    Policy(ObjectNode tree, List<Binding> bindings) {
        this.tree = tree;
        this.constraints = MatchCriteria.ofPolicy(Tree.at(tree, "spec", "matchConstraints"));
        this.bindings = List.copyOf(bindings);
    }

    boolean isOf(ObjectNode other) {
        return tree.equals(other);
    }

    /** Returns a copy of this policy with the given bindings. */
    Policy with(List<Binding> others) {
        Policy same = new Policy(tree, others);
        same.compiled = compiled;
        return same;
    }

    String name() {
        return Tree.text(tree, "metadata", "name");
    }

    JsonNode spec() {
        return Tree.at(tree, "spec");
    }

    MatchCriteria constraints() {
        return constraints;
    }

    List<Binding> bindings() {
        return bindings;
    }

    /** Returns true for {@code failurePolicy: Ignore}. */
    boolean mayFail() {
        return Tree.text(tree, "spec", "failurePolicy").equals("Ignore");
    }

    PolicyExpressions expressions() {
        PolicyExpressions known = compiled;
        if (known == null) {
            known = PolicyExpressions.of(tree, new ValidationErrors());
            compiled = known;
        }
        return known;
    }
}
