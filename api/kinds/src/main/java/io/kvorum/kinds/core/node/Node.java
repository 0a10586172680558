package io.kvorum.kinds.core.node;

import static io.kvorum.apimachinery.tree.Tree.objectAt;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Nodes. A kubelet registers its Node together with the status. */
public final class Node implements Kind {
    private static final FieldLabels FIELDS =
            FieldLabels.own().withAbsent("false", "spec.unschedulable").without("metadata.namespace");

    @Override
    public void setDefaults(ObjectNode node) {
        objectAt(node, "spec").ifPresent(Node::alignPodCidrs);
        objectAt(node, "status").ifPresent(status -> {
            JsonNode capacity = Tree.at(status, "capacity");
            if (!Tree.has(status, "allocatable") && capacity.isObject()) {
                status.set("allocatable", capacity.deepCopy());
            }
        });
    }

    /** Makes {@code podCIDR} the first of {@code podCIDRs}; if they disagree, {@code podCIDR} wins. */
    private static void alignPodCidrs(ObjectNode spec) {
        String single = Tree.text(spec, "podCIDR");
        String first = Tree.text(spec.path("podCIDRs").path(0));
        if (!single.isEmpty() && !single.equals(first)) {
            spec.putArray("podCIDRs").add(single);
        } else if (!first.isEmpty()) {
            spec.put("podCIDR", first);
        }
    }

    /** Drops the fields of the removed dynamic kubelet configuration. */
    @Override
    public void prepareCreate(ObjectNode object) {
        objectAt(object, "spec").ifPresent(spec -> spec.remove("configSource"));
        objectAt(object, "status").ifPresent(status -> status.remove("config"));
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        if (!Tree.has(old, "spec", "configSource")) {
            objectAt(next, "spec").ifPresent(spec -> spec.remove("configSource"));
        }
    }

    @Override
    public void prepareStatus(ObjectNode next, ObjectNode old) {
        if (!Tree.has(old, "status", "config")) {
            objectAt(next, "status").ifPresent(status -> status.remove("config"));
        }
    }

    @Override
    public KindRules rules() {
        return new NodeRules();
    }

    @Override
    public List<AddressField> addressFields() {
        return List.of(AddressField.network("spec.podCIDRs[]"));
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public TableLayout columns() {
        return NodeTable.LAYOUT;
    }

    @Override
    public boolean keepsStatusAtCreation() {
        return true;
    }
}
