package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/** Keeps an agent's mirror pod out of the Services of other workloads, whose traffic it would receive. Thread-safe. */
record MirrorPodLabelRule(ClusterObjects objects) {
    void require(AdmissionRequest request, String node) {
        if (objects.find(KnownResources.NODES, "", node)
                .filter(NodeLabels::isTrusted)
                .isPresent()) {
            return;
        }
        for (ObjectNode service : objects.list(KnownResources.SERVICES, request.namespace())) {
            if (selects(service, AdmissionRequests.object(request)) && hasRegularPod(service)) {
                throw AdmissionRequests.forbidden(
                        request,
                        ("node \"%s\" cannot add a mirror pod to the Service \"%s\", which selects regular pods; change the pod's labels, "
                                        + "or label the Node with node-restriction.kubernetes.io/trusted=true")
                                .formatted(node, Fields.name(service)));
            }
        }
    }

    private boolean hasRegularPod(ObjectNode service) {
        return objects.list(KnownResources.PODS, Fields.namespace(service)).stream()
                .anyMatch(pod ->
                        selects(service, pod) && !Tree.has(pod, "metadata", "annotations", NodeRestriction.MIRROR));
    }

    private static boolean selects(ObjectNode service, ObjectNode pod) {
        Map<String, String> selector = Tree.textMap(service, "spec", "selector");
        return !selector.isEmpty()
                && Tree.textMap(pod, "metadata", "labels").entrySet().containsAll(selector.entrySet());
    }
}
