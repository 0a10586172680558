package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.Validation;
import java.util.ArrayList;
import java.util.List;

/** Sends the client the kind-specific warnings about an object, even if a later plugin rejects the object. Thread-safe. */
public final class ObjectWarnings implements AdmissionPlugin {
    private final ServedKinds kinds;

    public ObjectWarnings(ServedKinds kinds) {
        this.kinds = kinds;
    }

    @Override
    public void check(AdmissionRequest request) {
        if (request.object() == null || !request.context().isHeard()) {
            return;
        }
        List<String> warnings = new ArrayList<>();
        if (AdmissionRequests.is(request, KnownResources.ENDPOINTS)) {
            warnings.add("v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice");
        }
        warnings.addAll(Validation.warnings(
                kinds.now().of(request.type()),
                request.subresource(),
                AdmissionRequests.object(request),
                request.old()));
        warnings.forEach(request.context()::warn);
    }
}
