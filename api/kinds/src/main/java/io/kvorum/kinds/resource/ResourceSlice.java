package io.kvorum.kinds.resource;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;

/** The ResourceSlice kind: the devices that a driver publishes. */
public final class ResourceSlice implements Kind {
    private static final FieldLabels FIELDS =
            FieldLabels.own().plain("spec.nodeName", "spec.driver").without("metadata.namespace");

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public KindRules rules() {
        return SliceRules::check;
    }

    @Override
    public List<String> fixedFields() {
        return List.of("spec.driver", "spec.pool.name", "spec.nodeName");
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .text(Tree.text(row.object(), "spec", "nodeName"))
                        .text(Tree.text(row.object(), "spec", "driver"))
                        .text(Tree.text(row.object(), "spec", "pool", "name"))
                        .age(),
                Column.named(),
                Column.text("Node", "The only node that has these devices, if there is just one."),
                Column.text("Driver", "The driver that publishes the devices."),
                Column.text("Pool", "The pool that contains the devices."),
                Column.age());
    }
}
