package io.kvorum.kinds.apps;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.core.volume.PersistentVolumeClaim;
import io.kvorum.kinds.pod.PodColumns;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.PodSpecKind;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** The StatefulSet kind. */
public final class StatefulSet implements PodSpecKind {
    @Override
    public void setDefaults(ObjectNode statefulSet) {
        ObjectNode spec = ensureObject(statefulSet, "spec");
        fill(spec, "replicas", 1);
        fill(spec, "podManagementPolicy", "OrderedReady");
        ObjectNode strategy = ensureObject(spec, "updateStrategy");
        if (Tree.text(strategy, "type").isEmpty() || Tree.has(strategy, "rollingUpdate")) {
            RolloutDefaults.fill(spec, "updateStrategy", pace -> fill(pace, "partition", 0));
        }
        fill(spec, "revisionHistoryLimit", RolloutDefaults.KEPT_REVISIONS);
        ObjectNode retention = ensureObject(spec, "persistentVolumeClaimRetentionPolicy");
        fill(retention, "whenDeleted", "Retain");
        fill(retention, "whenScaled", "Retain");
        for (ObjectNode claim : objects(spec, "volumeClaimTemplates")) {
            claim.put("apiVersion", "v1").put("kind", "PersistentVolumeClaim");
            new PersistentVolumeClaim().setDefaults(claim);
        }
        PodDefaults.templateOf(spec);
    }

    @Override
    public KindRules rules() {
        return new StatefulSetRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    /** Validates the name of a StatefulSet, which becomes part of its pods' host names. */
    @Override
    public List<String> checkName(String name) {
        return Names.dns1123Label(name);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                StatefulSet::cells,
                Column.named(),
                PodColumns.READY_OF_ALL,
                Column.age(),
                PodColumns.CONTAINERS,
                PodColumns.IMAGES);
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        row.name()
                .text(Tree.number(object, "status", "readyReplicas") + "/" + Tree.number(object, "spec", "replicas"))
                .age()
                .containers(Tree.at(object, "spec", "template", "spec"));
    }
}
