package io.kvorum.kinds.policy;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The PodDisruptionBudget kind. */
public final class PodDisruptionBudget implements Kind {
    @Override
    public KindRules rules() {
        return new DisruptionBudgetRules();
    }

    @Override
    public List<String> checkName(String name) {
        return Names.pathSegment(name);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                PodDisruptionBudget::cells,
                Column.named(),
                Column.text("Min Available", "Minimum number of available pods."),
                Column.text("Max Unavailable", "Maximum number of unavailable pods."),
                Column.number("Allowed Disruptions", "Number of pods that can currently be evicted."),
                Column.age());
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        row.name()
                .text(Row.orElse(Tree.scalar(object, "spec", "minAvailable"), "N/A"))
                .text(Row.orElse(Tree.scalar(object, "spec", "maxUnavailable"), "N/A"))
                .number(Tree.number(object, "status", "disruptionsAllowed"))
                .age();
    }
}
