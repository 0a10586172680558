package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.pod.ResourceRules;
import io.kvorum.model.Quantity;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Allows a bound PersistentVolumeClaim to grow only if its StorageClass allows volume expansion. Thread-safe. */
public final class PersistentVolumeClaimResize implements AdmissionPlugin {
    private static final String OLD_CLASS = "volume.beta.kubernetes.io/storage-class";

    private final ClusterObjects objects;

    public PersistentVolumeClaimResize(ClusterObjects objects) {
        this.objects = objects;
    }

    @Override
    public void check(AdmissionRequest request) {
        boolean grows = request.operation() == Operation.UPDATE
                && AdmissionRequests.is(request, KnownResources.VOLUME_CLAIMS)
                && isMore(size(AdmissionRequests.object(request)), size(AdmissionRequests.old(request)));
        if (!grows) {
            return;
        }
        if (!Tree.text(AdmissionRequests.old(request), "status", "phase").equals("Bound")) {
            throw AdmissionRequests.forbidden(request, "Only bound persistent volume claims can be expanded");
        }
        if (!canGrow(AdmissionRequests.old(request))) {
            throw AdmissionRequests.forbidden(
                    request,
                    "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize");
        }
    }

    private static Optional<Quantity> size(ObjectNode claim) {
        return ResourceRules.quantity(Tree.text(claim, "spec", "resources", "requests", "storage"));
    }

    private static boolean isMore(Optional<Quantity> now, Optional<Quantity> before) {
        return now.isPresent() && before.isPresent() && now.get().compareTo(before.get()) > 0;
    }

    private boolean canGrow(ObjectNode claim) {
        String annotated = Tree.text(claim, "metadata", "annotations", OLD_CLASS);
        String name = annotated.isEmpty() ? Tree.text(claim, "spec", "storageClassName") : annotated;
        return !name.isEmpty()
                && objects.find(KnownResources.STORAGE_CLASSES, "", name)
                        .filter(found -> Tree.flag(found, "allowVolumeExpansion"))
                        .isPresent();
    }
}
