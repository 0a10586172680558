package io.kvorum.kinds.resource;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The ResourceClaim kind. */
public final class ResourceClaim implements Kind {
    @Override
    public void setDefaults(ObjectNode object) {
        DeviceDefaults.claim(object);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public KindRules rules() {
        return new ClaimRules();
    }

    @Override
    public List<String> fixedFields() {
        return List.of("spec");
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name().text(state(row)).age(),
                Column.named(),
                Column.text("State", "Whether the claim is allocated and reserved."),
                Column.age());
    }

    private static String state(Row row) {
        List<String> states = new ArrayList<>();
        if (row.isBeingDeleted()) {
            states.add("deleted");
        }
        if (Tree.has(row.object(), "status", "allocation")) {
            states.add("allocated");
        } else if (!row.isBeingDeleted()) {
            states.add("pending");
        }
        if (!Tree.list(row.object(), "status", "reservedFor").isEmpty()) {
            states.add("reserved");
        }
        return String.join(",", states);
    }
}
