package io.kvorum.controllers.apiservice;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceReference;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.controllers.OptionalFields;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The availability of an APIService, with upstream's reasons. Immutable. */
record Availability(boolean isAvailable, String reason, String message) {
    static final Availability LOCAL = new Availability(true, "Local", "Local APIServices are always available");

    static final Availability PASSED = new Availability(true, "Passed", "all checks passed");

    private static final int HTTPS = 443;

    static Availability failedDiscovery(String why) {
        return new Availability(false, "FailedDiscoveryCheck", why);
    }

    /**
     * Returns the reason why the Service is unavailable according to the cluster's objects; empty if its server should be probed.
     *
     * @param slices of this Service
     */
    static Optional<Availability> obstacle(
            ServiceReference wanted, @Nullable Service service, List<EndpointSlice> slices) {
        String name = "service/%s in \"%s\"".formatted(wanted.getName(), wanted.getNamespace());
        if (service == null) {
            return no("ServiceNotFound", name + " is not present");
        }
        int number = OptionalFields.or(wanted.getPort(), HTTPS);
        Optional<ServicePort> port = service.getSpec().getPorts().stream()
                .filter(each -> OptionalFields.or(each.getPort(), 0) == number)
                .findFirst();
        if (port.isEmpty()) {
            return no("ServicePortError", name + " is not listening on port " + number);
        }
        if (slices.isEmpty()) {
            return no("EndpointsNotFound", "cannot find endpointslices for " + name);
        }
        String portName = OptionalFields.or(port.get().getName(), "");
        if (slices.stream().noneMatch(slice -> hasReady(slice, portName))) {
            return no(
                    "MissingEndpoints",
                    "endpointslices for %s have no addresses with port name \"%s\"".formatted(name, portName));
        }
        return Optional.empty();
    }

    private static Optional<Availability> no(String reason, String message) {
        return Optional.of(new Availability(false, reason, message));
    }

    private static boolean hasReady(EndpointSlice slice, String portName) {
        return slice.getPorts().stream()
                        .anyMatch(port -> OptionalFields.or(port.getName(), "").equals(portName))
                && slice.getEndpoints().stream()
                        .anyMatch(endpoint -> endpoint.getConditions() == null
                                || !Boolean.FALSE.equals(
                                        endpoint.getConditions().getReady()));
    }
}
