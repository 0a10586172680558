package io.kvorum.kinds.apps;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.PodSpecKind;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The ReplicationController kind, the predecessor of ReplicaSet. */
public final class ReplicationController implements PodSpecKind {
    private static final FieldLabels FIELDS = FieldLabels.own().withAbsent("0", "status.replicas");

    /** Defaults the selector and labels to the pod template's labels. */
    @Override
    public void setDefaults(ObjectNode controller) {
        ObjectNode spec = ensureObject(controller, "spec");
        JsonNode labels = Tree.at(spec, "template", "metadata", "labels");
        if (!labels.isEmpty() && Tree.at(spec, "selector").isEmpty()) {
            spec.set("selector", labels.deepCopy());
        }
        PodDefaults.labelsFromTemplate(controller);
        fill(spec, "replicas", 1);
        if (Tree.has(spec, "template")) {
            PodDefaults.templateOf(spec);
        }
    }

    @Override
    public KindRules rules() {
        return new ReplicationControllerRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public TableLayout columns() {
        return new ReplicaSet().columns();
    }

    /** Returns true: orphaning pods is the default, for compatibility with old clients. */
    @Override
    public boolean orphansByDefault() {
        return true;
    }
}
