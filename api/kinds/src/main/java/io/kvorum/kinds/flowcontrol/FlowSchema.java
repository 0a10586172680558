package io.kvorum.kinds.flowcontrol;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The FlowSchema kind. */
public final class FlowSchema implements Kind {
    @Override
    public void setDefaults(ObjectNode schema) {
        fill(ensureObject(schema, "spec"), "matchingPrecedence", 1000);
    }

    @Override
    public KindRules rules() {
        return new FlowSchemaRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                FlowSchema::cells,
                Column.named(),
                Column.text("PriorityLevel", "The priority level of matching requests."),
                Column.text("MatchingPrecedence", "The matching order; lower values are tried first."),
                Column.text("DistinguisherMethod", "The method that distinguishes flows."),
                Column.age(),
                Column.text("MissingPL", "Whether the referenced priority level is missing."));
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        String missing = Tree.objects(object, "status", "conditions").stream()
                .filter(each -> Tree.text(each, "type").equals("Dangling"))
                .map(each -> Tree.text(each, "status"))
                .findFirst()
                .orElse("?");
        row.name()
                .text(Tree.text(object, "spec", "priorityLevelConfiguration", "name"))
                .number(Tree.number(object, "spec", "matchingPrecedence"))
                .text(Row.orElse(Tree.text(object, "spec", "distinguisherMethod", "type"), Row.NONE))
                .age()
                .text(missing);
    }
}
