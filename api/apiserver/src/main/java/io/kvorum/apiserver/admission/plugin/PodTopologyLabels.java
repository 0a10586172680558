package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Labels a pod with the zone and region of its node, so that its containers can read them. Thread-safe. */
public final class PodTopologyLabels implements AdmissionPlugin {
    private static final List<String> LABELS = List.of("topology.kubernetes.io/zone", "topology.kubernetes.io/region");

    private final ClusterObjects objects;

    public PodTopologyLabels(ClusterObjects objects) {
        this.objects = objects;
    }

    @Override
    public void change(AdmissionRequest request) {
        if (request.operation() != Operation.CREATE) {
            return;
        }
        boolean isBinding = request.type().id().resource().equals("bindings")
                || (AdmissionRequests.isPartOf(request, KnownResources.PODS)
                        && request.subresource().equals("binding"));
        if (isBinding) {
            label(AdmissionRequests.object(request), Tree.text(AdmissionRequests.object(request), "target", "name"));
        } else if (AdmissionRequests.is(request, KnownResources.PODS)) {
            label(AdmissionRequests.object(request), Tree.text(AdmissionRequests.object(request), "spec", "nodeName"));
        }
    }

    /** Adds the node's zone and region labels to the object. Keeps existing labels, because selectors may depend on them. */
    private void label(ObjectNode object, String nodeName) {
        if (nodeName.isEmpty()) {
            return;
        }
        objects.find(KnownResources.NODES, "", nodeName).ifPresent(node -> {
            for (String label : LABELS) {
                String value = Tree.text(node, "metadata", "labels", label);
                if (!value.isEmpty()) {
                    Tree.fill(Tree.ensureObject(Tree.ensureObject(object, "metadata"), "labels"), label, value);
                }
            }
        });
    }
}
