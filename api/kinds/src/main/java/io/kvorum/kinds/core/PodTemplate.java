package io.kvorum.kinds.core;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.PodSpecKind;
import io.kvorum.kinds.pod.PodWarnings;
import io.kvorum.kinds.pod.TemplateRules;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The PodTemplate kind. */
public final class PodTemplate implements PodSpecKind {
    @Override
    public void setDefaults(ObjectNode object) {
        PodDefaults.templateOf(object);
    }

    @Override
    public KindRules rules() {
        return new KindRules() {
            @Override
            public void check(ObjectNode object, ValidationErrors problems) {
                TemplateRules.template(Field.root(object, problems).get("template"));
            }

            @Override
            public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
                PodWarnings.template(object, before, warnings, "template");
            }
        };
    }

    @Override
    public String podSpecPath() {
        return "template.spec";
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .containers(Tree.at(row.object(), "template", "spec"))
                        .text(Row.labels(Tree.at(row.object(), "template", "metadata", "labels"))),
                Column.named(),
                Column.text("Containers", "The names of the template's containers."),
                Column.text("Images", "The images of the template's containers."),
                Column.text("Pod Labels", "The labels of its pods."));
    }
}
