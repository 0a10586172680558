package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The VolumeAttributesClass kind. */
public final class VolumeAttributesClass implements Kind {
    @Override
    public KindRules rules() {
        return new Rules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name().text(Tree.text(row.object(), "driverName")).age(),
                Column.named(),
                Column.text("DriverName", "Name of the CSI driver."),
                Column.age());
    }

    private static final class Rules implements KindRules {
        @Override
        public void check(ObjectNode object, ValidationErrors problems) {
            Field attributesClass = Field.root(object, problems);
            ClassRules.driver(attributesClass.get("driverName"));
            if (attributesClass.get("parameters").isEmpty()) {
                attributesClass.get("parameters").required("must contain at least one key/value pair");
            }
            ClassRules.parameters(attributesClass.get("parameters"), true);
        }

        @Override
        public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
            ClassRules.forbidUpdates(object, before, List.of("driverName", "parameters"), problems);
        }
    }
}
