package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Adds the default not-ready and unreachable tolerations, normally five minutes, to pods that have none. Thread-safe. */
public final class DefaultTolerationSeconds implements AdmissionPlugin {
    private final SortedMap<String, Integer> secondsByTaint;

    public DefaultTolerationSeconds(NodeTolerationDefaults lostNodes) {
        this.secondsByTaint = new TreeMap<>(Map.of(
                "node.kubernetes.io/not-ready", lostNodes.notReadySeconds(),
                "node.kubernetes.io/unreachable", lostNodes.unreachableSeconds()));
    }

    @Override
    public void change(AdmissionRequest request) {
        boolean isWrite = request.operation() == Operation.CREATE || request.operation() == Operation.UPDATE;
        if (!isWrite || !AdmissionRequests.is(request, KnownResources.PODS)) {
            return;
        }
        ObjectNode spec = AdmissionRequests.object(request).withObjectProperty("spec");
        secondsByTaint.forEach((taint, seconds) -> {
            if (!isTolerated(spec.path("tolerations"), taint)) {
                spec.withArrayProperty("tolerations")
                        .addObject()
                        .put("key", taint)
                        .put("operator", "Exists")
                        .put("effect", "NoExecute")
                        .put("tolerationSeconds", seconds);
            }
        });
    }

    private static boolean isTolerated(JsonNode tolerations, String taint) {
        for (JsonNode toleration : tolerations) {
            String key = toleration.path("key").asString("");
            String effect = toleration.path("effect").asString("");
            if ((key.isEmpty() || key.equals(taint)) && (effect.isEmpty() || effect.equals("NoExecute"))) {
                return true;
            }
        }
        return false;
    }
}
