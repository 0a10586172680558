package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;

/** The CSINode kind. */
public final class CsiNode implements Kind {
    @Override
    public KindRules rules() {
        return new CsiNodeRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .number(Tree.list(row.object(), "spec", "drivers").size())
                        .age(),
                Column.named(),
                Column.number("Drivers", "Number of CSI drivers on the node."),
                Column.age());
    }
}
