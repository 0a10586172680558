package io.kvorum.apiserver.admission.plugin;

import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.kinds.AddressNotation;
import io.kvorum.kinds.core.Endpoints;
import io.kvorum.kinds.discovery.EndpointSlice;

/**
 * Rejects new loopback addresses in Endpoints and EndpointSlices, which would lead the API server's proxy to ports of its own host.
 * Thread-safe.
 *
 * @param isAllowed true for a control plane that runs on the loopback interface, as in a test, where no other address exists
 */
public record LoopbackEndpoints(boolean isAllowed) implements AdmissionPlugin {
    @Override
    public void check(AdmissionRequest request) {
        boolean hasEndpoints = AdmissionRequests.is(request, KnownResources.ENDPOINTS)
                || AdmissionRequests.is(request, KnownResources.ENDPOINT_SLICES);
        if (!isAllowed && hasEndpoints && request.object() != null) {
            ValidationErrors problems = new ValidationErrors();
            AddressNotation.checkLoopback(
                    AdmissionRequests.is(request, KnownResources.ENDPOINTS)
                            ? Endpoints.ADDRESSES
                            : EndpointSlice.ADDRESSES,
                    request.object(),
                    request.old(),
                    problems);
            AdmissionRequests.requireValid(request, problems);
        }
    }
}
