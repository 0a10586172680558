package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.KnownResources;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Adds the not-ready taint to a new node. Thread-safe. */
public final class TaintNodesByCondition implements AdmissionPlugin {
    private static final String NOT_READY = "node.kubernetes.io/not-ready";
    private static final String EFFECT = "NoSchedule";

    @Override
    public void change(AdmissionRequest request) {
        if (!AdmissionRequests.isNew(request, KnownResources.NODES)) {
            return;
        }
        ObjectNode spec = AdmissionRequests.object(request).withObjectProperty("spec");
        for (JsonNode taint : spec.path("taints")) {
            boolean isThere = taint.path("key").asString("").equals(NOT_READY)
                    && taint.path("effect").asString("").equals(EFFECT);
            if (isThere) {
                return;
            }
        }
        spec.withArrayProperty("taints").addObject().put("key", NOT_READY).put("effect", EFFECT);
    }
}
