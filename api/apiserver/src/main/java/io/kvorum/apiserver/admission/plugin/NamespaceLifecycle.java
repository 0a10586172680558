package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.status.ApiStatus.Details;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Rejects new objects in a missing or terminating namespace, and the deletion of system namespaces. Thread-safe. */
public final class NamespaceLifecycle implements AdmissionPlugin {
    private static final List<String> IMMORTAL = List.of("default", "kube-system", "kube-public");

    private final ClusterObjects objects;

    public NamespaceLifecycle(ClusterObjects objects) {
        this.objects = objects;
    }

    @Override
    public void change(AdmissionRequest request) {
        if (AdmissionRequests.isPartOf(request, KnownResources.NAMESPACES)) {
            boolean isRejected = request.operation() == Operation.DELETE && IMMORTAL.contains(request.name());
            if (isRejected) {
                throw AdmissionRequests.forbidden(request, "this namespace may not be deleted");
            }
            return;
        }
        boolean isMade =
                request.operation() == Operation.CREATE && !request.namespace().isEmpty();
        if (isMade) {
            requireLiving(request);
        }
    }

    private void requireLiving(AdmissionRequest request) {
        ObjectNode namespace = objects.find(KnownResources.NAMESPACES, "", request.namespace())
                .orElseThrow(() -> ApiException.notFound(KnownResources.NAMESPACES, request.namespace()));
        boolean isTerminating = Fields.isBeingDeleted(namespace)
                || namespace.path("status").path("phase").asString("").equals("Terminating");
        if (isTerminating) {
            throw terminating(request);
        }
    }

    /** Returns the error for a terminating namespace. Its cause tells controllers to stop retrying. */
    private static ApiException terminating(AdmissionRequest request) {
        ApiStatus plain = AdmissionRequests.forbidden(
                        request,
                        "unable to create new content in namespace %s because it is being terminated"
                                .formatted(request.namespace()))
                .status();
        Cause cause = new Cause(
                "NamespaceTerminating",
                "namespace %s is being terminated".formatted(request.namespace()),
                "metadata.namespace");
        Details details = new Details(
                request.name(), request.type().id().group(), request.type().id().resource(), "", List.of(cause), 0);
        return new ApiException(new ApiStatus(plain.code(), plain.reason(), plain.message(), details));
    }
}
