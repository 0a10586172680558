package io.kvorum.kinds.core;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.Layout;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.PodDefaults;
import io.kvorum.kinds.pod.QosClass;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Pods: they begin pending, with a quality of service, and are given time to end. */
public final class Pod implements Kind {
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
            .withAbsent("false", "spec.hostNetwork");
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
    public List<AddressField> addressFields() {
        return List.of(
                AddressField.address("spec.dnsConfig.nameservers[]"),
                AddressField.address("spec.hostAliases[].ip"),
                AddressField.address("status.podIP"),
                AddressField.address("status.podIPs[].ip"),
                AddressField.address("status.hostIP"),
                AddressField.address("status.hostIPs[].ip"));
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.REQUIRED_BY_RULES);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public void prepareCreate(ObjectNode object) {
        ObjectNode status = object.putObject("status");
        status.put("phase", "Pending").put("qosClass", QosClass.of(object.path("spec")));
        if (!object.path("spec").path("schedulingGates").isEmpty()) {
            status.putArray("conditions")
                    .addObject()
                    .put("type", "PodScheduled")
                    .put("status", "False")
                    .put("reason", "SchedulingGated")
                    .put("message", "Scheduling is blocked due to non-empty scheduling gates");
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
        // Upstream takes a negative time as the shortest one, so that the kubelet still ends the containers.
        return seconds < 0 ? 1 : seconds;
    }

    @Override
    public Layout columns() {
        return PodTable.LAYOUT;
    }
}
