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

/** Bindings of admission policies. */
public final class AdmissionPolicyBinding implements Kind {
    private final boolean isMutating;

    public AdmissionPolicyBinding(boolean isMutating) {
        this.isMutating = isMutating;
    }

    @Override
    public void setDefaults(ObjectNode object) {
        AdmissionDefaults.policyBinding(object);
    }

    @Override
    public KindRules rules() {
        return new PolicyBindingRules(isMutating);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                AdmissionPolicyBinding::cells,
                Column.named(),
                Column.text("PolicyName", "The policy that the binding applies."),
                Column.text("ParamRef", "The reference to the policy's parameters."),
                Column.age());
    }

    private static void cells(Row row) {
        JsonNode reference = Tree.at(row.object(), "spec", "paramRef");
        String namespace = Tree.text(reference, "namespace");
        String name = Tree.text(reference, "name");
        String parameters = reference.isMissingNode()
                ? Row.UNSET
                : name.isEmpty()
                        ? Row.selector(Tree.at(reference, "selector"))
                        : namespace.isEmpty() ? name : namespace + "/" + name;
        row.name()
                .text(Tree.text(row.object(), "spec", "policyName"))
                .text(parameters)
                .age();
    }
}
