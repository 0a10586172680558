package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.network.ExcludedObjects;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Keeps a Service or EndpointSlice that cannot be translated from affecting the others. Used by one thread. */
final class ServiceExclusions {
    private final ExcludedObjects excludedServices = new ExcludedObjects("Service");
    private final ExcludedObjects excludedSlices = new ExcludedObjects("EndpointSlice");

    /**
     * Translates all objects together. After an exception, translates each one separately to find those to exclude. An exception that
     * remains without them is thrown.
     *
     * @param translation must have no side effects
     */
    <R> R translate(
            List<Service> services,
            List<EndpointSlice> slices,
            BiFunction<List<Service>, List<EndpointSlice>, R> translation) {
        try {
            R result = translation.apply(services, slices);
            excludedServices.clear();
            excludedSlices.clear();
            return result;
        } catch (RuntimeException failure) {
            var _ = translation.apply(List.of(), List.of()); // throws if no object is the cause
            List<Service> usable = excludedServices.filter(services, service -> {
                var _ = translation.apply(List.of(service), List.of());
            });
            if (usable.isEmpty()) {
                // Even the API server's Service fails, so this is a bug. The loaded rules stay.
                throw failure;
            }
            Map<ObjectKey, List<Service>> byKey = usable.stream().collect(Collectors.groupingBy(ObjectKey::of));
            return translation.apply(usable, excludedSlices.filter(slices, slice -> {
                var _ = translation.apply(
                        ServiceTable.service(slice).map(byKey::get).orElse(List.of()), List.of(slice));
            }));
        }
    }
}
