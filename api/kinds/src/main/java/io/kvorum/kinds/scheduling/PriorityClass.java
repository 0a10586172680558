package io.kvorum.kinds.scheduling;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.OptionalField;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The PriorityClass kind. */
public final class PriorityClass implements Kind {
    /** The values of the classes that every cluster has, by name. */
    public static final Map<String, Integer> SYSTEM_VALUES =
            Map.of("system-node-critical", 2_000_001_000, "system-cluster-critical", 2_000_000_000);

    @Override
    public void setDefaults(ObjectNode priorityClass) {
        OptionalField.fill(priorityClass, "preemptionPolicy", "PreemptLowerPriority");
    }

    /** The generation is always 1. */
    @Override
    public void prepareCreate(ObjectNode object) {
        Tree.ensureObject(object, "metadata").put("generation", 1);
    }

    @Override
    public KindRules rules() {
        return new PriorityClassRules();
    }

    @Override
    public List<String> fixedFields() {
        return List.of("preemptionPolicy");
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                PriorityClass::cells,
                Column.named(),
                Column.number("Value", "The priority of its pods."),
                Column.flag("Global-Default", "Whether this is the default for pods without a priority class."),
                Column.age(),
                Column.text("PreemptionPolicy", "Whether its pods may preempt pods of lower priority."));
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        row.name()
                .number(Tree.number(object, "value"))
                .flag(Tree.flag(object, "globalDefault"))
                .age()
                .text(Tree.text(object, "preemptionPolicy"));
    }
}
