package io.kvorum.kinds.core;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodAnnotations;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.PodSpecKind;
import io.kvorum.kinds.pod.PodSpecRules;
import io.kvorum.kinds.pod.QosClass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The Pod kind. A new pod is Pending and gets a QoS class; deletion is graceful. */
public final class Pod implements PodSpecKind {
    private static final FieldLabels FIELDS = FieldLabels.own()
            .plain(
                    "spec.nodeName",
                    "spec.restartPolicy",
                    "spec.schedulerName",
                    "spec.serviceAccountName",
                    "status.phase",
                    "status.podIP",
                    "status.podIPs",
                    "status.nominatedNodeName")
            .withAbsent("false", "spec.hostNetwork")
            .from("spec.host", "", "spec.nodeName");
    private static final List<AddressField> ADDRESSES = Stream.concat(
                    PodSpecRules.addressFields("spec").stream(), PodRules.STATUS_ADDRESSES.stream())
            .toList();
    private static final long STANDARD_GRACE_SECONDS = 30;

    @Override
    public void setDefaults(ObjectNode object) {
        PodDefaults.pod(object);
    }

    @Override
    public KindRules rules() {
        return new PodRules();
    }

    @Override
    public String podSpecPath() {
        return "spec";
    }

    @Override
    public List<AddressField> addressFields() {
        return ADDRESSES;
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
    public void prepareCreate(ObjectNode object) {
        PodSpecKind.super.prepareCreate(object);
        PodDefaults.mergeLabelKeys(object);
        PodAnnotations.copyToFields(object);
        ObjectNode status = object.putObject("status");
        status.put("phase", "Pending").put("qosClass", QosClass.of(object.path("spec")));
        if (!object.path("spec").path("schedulingGates").isEmpty()) {
            status.putArray("conditions")
                    .addObject()
                    .put("type", "PodScheduled")
                    .put("status", "False")
                    .put(
                            "lastTransitionTime",
                            object.at("/metadata/creationTimestamp").stringValue(null))
                    .put("reason", "SchedulingGated")
                    .put("message", "Scheduling is blocked due to non-empty scheduling gates");
        }
    }

    /** Keeps the fields that an older client omits. */
    @Override
    public void prepareStatus(ObjectNode next, ObjectNode old) {
        ObjectNode status = Tree.ensureObject(next, "status");
        JsonNode before = Tree.at(old, "status");
        keep("qosClass", status, before);
        keep("observedGeneration", status, before);
        Map<String, JsonNode> conditions = new HashMap<>();
        Tree.list(before, "conditions")
                .forEach(condition -> conditions.putIfAbsent(Tree.text(condition, "type"), condition));
        for (ObjectNode condition : Tree.objects(status, "conditions")) {
            keep("observedGeneration", condition, conditions.getOrDefault(Tree.text(condition, "type"), condition));
        }
    }

    private static void keep(String field, ObjectNode next, JsonNode old) {
        if (Tree.scalar(next, field).isEmpty() && Tree.has(old, field)) {
            next.set(field, old.get(field));
        }
    }

    @Override
    public long graceSeconds(ObjectNode pod, @Nullable Long asked) {
        String phase = pod.path("status").path("phase").asString("");
        boolean neverRan = pod.path("spec").path("nodeName").asString("").isEmpty();
        if (neverRan || phase.equals("Failed") || phase.equals("Succeeded")) {
            return 0;
        }
        long seconds = asked == null
                ? pod.path("spec").path("terminationGracePeriodSeconds").asLong(STANDARD_GRACE_SECONDS)
                : asked;
        // Upstream treats a negative grace period as the shortest one, so that the kubelet still stops the containers.
        return seconds < 0 ? 1 : seconds;
    }

    @Override
    public TableLayout columns() {
        return PodTable.LAYOUT;
    }
}
