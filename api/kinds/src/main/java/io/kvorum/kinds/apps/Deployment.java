package io.kvorum.kinds.apps;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodColumns;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.PodSpecKind;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The Deployment kind. */
public final class Deployment implements PodSpecKind {
    @Override
    public void setDefaults(ObjectNode deployment) {
        ObjectNode spec = ensureObject(deployment, "spec");
        fill(spec, "replicas", 1);
        RolloutDefaults.fill(spec, "strategy", pace -> {
            pace.putIfAbsent("maxUnavailable", pace.stringNode("25%"));
            pace.putIfAbsent("maxSurge", pace.stringNode("25%"));
        });
        fill(spec, "progressDeadlineSeconds", 600);
        PodDefaults.templateOf(spec);
    }

    @Override
    public KindRules rules() {
        return new DeploymentRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                Deployment::cells,
                Column.named(),
                PodColumns.READY_OF_ALL,
                Column.text("Up-to-date", "Number of pods that have the current template."),
                Column.text("Available", "Number of pods that have been ready for minReadySeconds."),
                Column.age(),
                PodColumns.CONTAINERS,
                PodColumns.IMAGES,
                PodColumns.SELECTOR);
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        row.name()
                .text(Tree.number(object, "status", "readyReplicas") + "/" + Tree.number(object, "spec", "replicas"))
                .number(Tree.number(object, "status", "updatedReplicas"))
                .number(Tree.number(object, "status", "availableReplicas"))
                .age()
                .containers(Tree.at(object, "spec", "template", "spec"))
                .text(Row.selector(Tree.at(object, "spec", "selector")));
    }
}
