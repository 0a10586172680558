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

/** The ReplicaSet kind. */
public final class ReplicaSet implements PodSpecKind {
    @Override
    public void setDefaults(ObjectNode replicaSet) {
        ObjectNode spec = ensureObject(replicaSet, "spec");
        fill(spec, "replicas", 1);
        PodDefaults.templateOf(spec);
    }

    @Override
    public KindRules rules() {
        return new ReplicaSetRules();
    }

    /** Drops disabled fields, unless the ReplicaSet has an owner: a Deployment recognizes its ReplicaSet by the pod template. */
    @Override
    public void prepareCreate(ObjectNode replicaSet) {
        if (!Tree.has(replicaSet, "metadata", "ownerReferences")) {
            PodSpecKind.super.prepareCreate(replicaSet);
        }
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                ReplicaSet::cells,
                Column.named(),
                PodColumns.DESIRED,
                PodColumns.CURRENT,
                PodColumns.READY,
                Column.age(),
                PodColumns.CONTAINERS,
                PodColumns.IMAGES,
                PodColumns.SELECTOR);
    }

    /** Fills the table row. A ReplicationController's selector is a label map; a ReplicaSet's is a LabelSelector. */
    private static void cells(Row row) {
        ObjectNode object = row.object();
        boolean isController = Tree.text(object, "kind").equals("ReplicationController");
        row.name()
                .number(Tree.number(object, "spec", "replicas"))
                .number(Tree.number(object, "status", "replicas"))
                .number(Tree.number(object, "status", "readyReplicas"))
                .age()
                .containers(Tree.at(object, "spec", "template", "spec"))
                .text(
                        isController
                                ? Row.labels(Tree.at(object, "spec", "selector"))
                                : Row.selector(Tree.at(object, "spec", "selector")));
    }
}
