package io.kvorum.kinds.node;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;

/** The RuntimeClass kind. */
public final class RuntimeClass implements Kind {
    @Override
    public KindRules rules() {
        return new RuntimeClassRules();
    }

    @Override
    public List<String> fixedFields() {
        return List.of("handler");
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name().text(Tree.text(row.object(), "handler")).age(),
                Column.named(),
                Column.text("Handler", "The name of the handler in the container runtime."),
                Column.age());
    }
}
