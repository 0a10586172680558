package io.kvorum.apiserver.admission;

import io.kvorum.apimachinery.validation.Problems;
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
record LoopbackEndpoints(boolean isAllowed) implements Plugin {
    @Override
    public void check(AdmissionRequest request) {
        boolean hasEndpoints =
                Subject.is(request, KnownResources.ENDPOINTS) || Subject.is(request, KnownResources.ENDPOINT_SLICES);
        if (!isAllowed && hasEndpoints && request.object() != null) {
            Problems problems = new Problems();
            AddressNotation.checkLoopback(
                    Subject.is(request, KnownResources.ENDPOINTS) ? Endpoints.ADDRESSES : EndpointSlice.ADDRESSES,
                    request.object(),
                    request.old(),
                    problems);
            Subject.requireValid(request, problems);
        }
    }
}
