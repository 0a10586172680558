package io.kvorum.kinds.apps;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The ControllerRevision kind: a past template of a StatefulSet or DaemonSet. */
public final class ControllerRevision implements Kind {
    @Override
    public KindRules rules() {
        return new KindRules() {
            @Override
            public void check(ObjectNode object, ValidationErrors problems) {
                problems.notNegative(ValidationPath.ROOT, object, "revision");
            }

            @Override
            public void checkNew(ObjectNode object, ValidationErrors problems) {
                if (!Tree.at(object, "data").isObject()) {
                    problems.required(
                            ValidationPath.of("data"),
                            Tree.has(object, "data") ? "data must be a valid JSON object" : "data is mandatory");
                }
            }
        };
    }

    @Override
    public List<String> fixedFields() {
        return List.of("data");
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.WITHOUT_GENERATION, Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                ControllerRevision::cells,
                Column.named(),
                Column.text("Controller", "The controller that owns the revision."),
                Column.text("Revision", "The revision number."),
                Column.age());
    }

    private static void cells(Row row) {
        String owner = Tree.objects(row.object(), "metadata", "ownerReferences").stream()
                .filter(each -> Tree.flag(each, "controller"))
                .map(ControllerRevision::qualified)
                .findFirst()
                .orElse(Row.NONE);
        row.name().text(owner).number(Tree.number(row.object(), "revision")).age();
    }

    /** Returns the owner's qualified name, such as {@code statefulset.apps/web}. */
    private static String qualified(ObjectNode owner) {
        String apiVersion = Tree.text(owner, "apiVersion");
        int slash = apiVersion.indexOf('/');
        String kind = Tree.text(owner, "kind").toLowerCase(Locale.ROOT);
        String group = slash < 0 ? "" : "." + apiVersion.substring(0, slash);
        return kind + group + "/" + Tree.text(owner, "name");
    }
}
