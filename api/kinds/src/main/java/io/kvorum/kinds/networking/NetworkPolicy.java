package io.kvorum.kinds.networking;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.OptionalField;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The NetworkPolicy kind. */
public final class NetworkPolicy implements Kind {
    @Override
    public void setDefaults(ObjectNode policy) {
        ObjectNode spec = ensureObject(policy, "spec");
        for (String direction : List.of("ingress", "egress")) {
            for (ObjectNode rule : objects(spec, direction)) {
                objects(rule, "ports").forEach(port -> OptionalField.fill(port, "protocol", "TCP"));
            }
        }
        if (Tree.at(spec, "policyTypes").isEmpty()) {
            ArrayNode types = spec.putArray("policyTypes").add("Ingress");
            if (!Tree.at(spec, "egress").isEmpty()) {
                types.add("Egress");
            }
        }
    }

    @Override
    public KindRules rules() {
        return new NetworkPolicyRules();
    }

    @Override
    public List<AddressField> addressFields() {
        return List.of(
                AddressField.network("spec.ingress[].from[].ipBlock.cidr").judgedByRules(),
                AddressField.network("spec.ingress[].from[].ipBlock.except[]").judgedByRules(),
                AddressField.network("spec.egress[].to[].ipBlock.cidr").judgedByRules(),
                AddressField.network("spec.egress[].to[].ipBlock.except[]").judgedByRules());
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .text(Row.selector(Tree.at(row.object(), "spec", "podSelector")))
                        .age(),
                Column.named(),
                Column.text("Pod-Selector", "The label selector for the pods that the policy applies to."),
                Column.age());
    }
}
