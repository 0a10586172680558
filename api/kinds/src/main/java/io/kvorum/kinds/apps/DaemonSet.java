package io.kvorum.kinds.apps;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodColumns;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.PodSpecKind;
import java.util.OptionalLong;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The DaemonSet kind. */
public final class DaemonSet implements PodSpecKind {
    private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

    @Override
    public void setDefaults(ObjectNode daemonSet) {
        ObjectNode spec = ensureObject(daemonSet, "spec");
        RolloutDefaults.fill(spec, "updateStrategy", pace -> {
            fill(pace, "maxUnavailable", 1);
            fill(pace, "maxSurge", 0);
        });
        Tree.objectAt(spec, "updateStrategy", "rollingUpdate").ifPresent(pace -> {
            fill(pace, "maxUnavailable", 0);
            fill(pace, "maxSurge", 0);
        });
        PodDefaults.templateOf(spec);
        if (!Tree.has(daemonSet, "metadata", "annotations", TEMPLATE_GENERATION)) {
            setTemplateGeneration(daemonSet, 1);
        }
    }

    @Override
    public void prepareCreate(ObjectNode daemonSet) {
        PodSpecKind.super.prepareCreate(daemonSet);
        long given = templateGeneration(daemonSet)
                .orElseThrow(
                        () -> ApiException.badRequest("the annotation " + TEMPLATE_GENERATION + " must be an integer"));
        setTemplateGeneration(daemonSet, Math.max(1, given));
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        PodSpecKind.super.prepareUpdate(next, old);
        boolean isSame = Tree.at(next, "spec", "template").equals(Tree.at(old, "spec", "template"));
        setTemplateGeneration(next, templateGeneration(old).orElse(1) + (isSame ? 0 : 1));
    }

    @Override
    public void prepareStatus(ObjectNode next, ObjectNode old) {
        setTemplateGeneration(next, templateGeneration(old).orElse(1));
    }

    private static OptionalLong templateGeneration(ObjectNode daemonSet) {
        String text = Tree.text(daemonSet, "metadata", "annotations", TEMPLATE_GENERATION);
        return text.matches("[-+]?[0-9]{1,18}") ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }

    private static void setTemplateGeneration(ObjectNode daemonSet, long generation) {
        ensureObject(ensureObject(daemonSet, "metadata"), "annotations")
                .put(TEMPLATE_GENERATION, Long.toString(generation));
    }

    @Override
    public KindRules rules() {
        return new DaemonSetRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                DaemonSet::cells,
                Column.named(),
                PodColumns.DESIRED,
                PodColumns.CURRENT,
                PodColumns.READY,
                PodColumns.UP_TO_DATE,
                PodColumns.AVAILABLE,
                Column.text("Node Selector", "Labels that a node must have to run the pod."),
                Column.age(),
                PodColumns.CONTAINERS,
                PodColumns.IMAGES,
                PodColumns.SELECTOR);
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        row.name()
                .number(Tree.number(object, "status", "desiredNumberScheduled"))
                .number(Tree.number(object, "status", "currentNumberScheduled"))
                .number(Tree.number(object, "status", "numberReady"))
                .number(Tree.number(object, "status", "updatedNumberScheduled"))
                .number(Tree.number(object, "status", "numberAvailable"))
                .text(Row.labels(Tree.at(object, "spec", "template", "spec", "nodeSelector")))
                .age()
                .containers(Tree.at(object, "spec", "template", "spec"))
                .text(Row.selector(Tree.at(object, "spec", "selector")));
    }
}
