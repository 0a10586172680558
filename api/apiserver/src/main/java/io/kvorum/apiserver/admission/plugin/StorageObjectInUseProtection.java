package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Adds the finalizers that keep a claim, a volume or a VolumeAttributesClass while it is in use. Controllers remove them. Thread-safe.
 */
public final class StorageObjectInUseProtection implements AdmissionPlugin {
    private static final Map<GroupVersionResource, String> FINALIZERS = Map.of(
            KnownResources.VOLUME_CLAIMS,
            "kubernetes.io/pvc-protection",
            KnownResources.VOLUMES,
            "kubernetes.io/pv-protection",
            new GroupVersionResource("storage.k8s.io", "v1", "volumeattributesclasses"),
            "kubernetes.io/vac-protection");

    @Override
    public void change(AdmissionRequest request) {
        FINALIZERS.forEach((resource, finalizer) -> {
            if (AdmissionRequests.isNew(request, resource)) {
                ArrayNode finalizers = AdmissionRequests.object(request)
                        .withObjectProperty("metadata")
                        .withArrayProperty("finalizers");
                boolean isThere =
                        finalizers.valueStream().map(JsonNode::asString).anyMatch(finalizer::equals);
                if (!isThere) {
                    finalizers.add(finalizer);
                }
            }
        });
    }
}
