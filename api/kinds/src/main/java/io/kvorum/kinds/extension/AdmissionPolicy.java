package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** MutatingAdmissionPolicies and ValidatingAdmissionPolicies. */
public final class AdmissionPolicy implements Kind {
    private final boolean isMutating;

    public AdmissionPolicy(boolean isMutating) {
        this.isMutating = isMutating;
    }

    @Override
    public KindRules rules() {
        return new AdmissionPolicyRules(isMutating);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public void setDefaults(ObjectNode policy) {
        if (isMutating) {
            AdmissionDefaults.mutatingPolicy(policy);
        } else {
            AdmissionDefaults.policy(policy);
        }
    }

    @Override
    public TableLayout columns() {
        return isMutating ? policy("Mutations", "mutations") : policy("Validations", "validations");
    }

    private static TableLayout policy(String column, String field) {
        return TableLayout.of(
                row -> row.name()
                        .number(Tree.list(row.object(), "spec", field).size())
                        .text(paramKind(row.object()))
                        .age(),
                Column.named(),
                Column.number(column, "Number of validations or mutations."),
                Column.text("ParamKind", "The kind of its parameters."),
                Column.age());
    }

    private static String paramKind(ObjectNode policy) {
        JsonNode kind = Tree.at(policy, "spec", "paramKind");
        return kind.isMissingNode() ? Row.UNSET : Tree.text(kind, "apiVersion") + "/" + Tree.text(kind, "kind");
    }
}
