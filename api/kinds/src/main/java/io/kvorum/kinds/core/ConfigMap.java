package io.kvorum.kinds.core;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;

/** The ConfigMap kind. */
public final class ConfigMap implements Kind {
    @Override
    public KindRules rules() {
        return new ConfigMapRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .number(Tree.at(row.object(), "data").size()
                                + Tree.at(row.object(), "binaryData").size())
                        .age(),
                Column.named(),
                Column.text("Data", "Number of data entries."),
                Column.age());
    }
}
