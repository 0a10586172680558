package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.model.IpFamily;
import io.kvorum.network.RuleValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Resets new connections from an ingress controller to pods on unreachable nodes. An ingress controller connects to a Service's pods
 * directly, and would otherwise wait for each such pod until its node is marked as not ready.
 *
 * @param callers this node's pods of the Services that have the annotation {@code kvorum.io/fail-fast}
 * @param unreachable pods on unreachable nodes whose Services all have other endpoints
 */
record FailFast(List<String> callers, List<String> unreachable) {
    static final FailFast NONE = new FailFast(List.of(), List.of());

    private static final String ANNOTATION = "kvorum.io/fail-fast";

    FailFast {
        callers = List.copyOf(callers);
        unreachable = List.copyOf(unreachable);
    }

    /**
     * Computes the next state from the current Services and EndpointSlices. An unreachable address stays listed after its removal from
     * the EndpointSlices, because the ingress controller sees the removal later than this node does.
     */
    FailFast next(String node, List<Service> services, List<EndpointSlice> slices, Predicate<Endpoint> answers) {
        Map<ObjectKey, List<Endpoint>> endpoints = new HashMap<>();
        slices.forEach(slice -> ServiceTable.service(slice)
                .ifPresent(service -> endpoints
                        .computeIfAbsent(service, _ -> new ArrayList<>())
                        .addAll(Objects.requireNonNullElse(slice.getEndpoints(), List.of()))));
        Set<String> unreachable = new TreeSet<>(this.unreachable);
        addresses(endpoints.values().stream().flatMap(List::stream)).forEach(unreachable::remove);
        Set<String> needed = new HashSet<>();
        for (List<Endpoint> ofService : endpoints.values()) {
            boolean hasAlternative =
                    ofService.stream().filter(FailFast::isReady).anyMatch(answers);
            (hasAlternative ? unreachable : needed)
                    .addAll(addresses(ofService.stream().filter(answers.negate())));
        }
        // An unreachable node may have reported the address of another node's pod.
        needed.addAll(addresses(endpoints.values().stream()
                .flatMap(List::stream)
                .filter(endpoint -> endpoint.getNodeName() != null)
                .filter(answers)));
        unreachable.removeAll(needed);
        Stream<Endpoint> callers = services.stream()
                .filter(FailFast::isRequestedBy)
                .flatMap(service -> endpoints.getOrDefault(ObjectKey.of(service), List.of()).stream())
                .filter(endpoint -> node.equals(endpoint.getNodeName()));
        return new FailFast(addresses(callers), List.copyOf(unreachable));
    }

    /**
     * Returns true if the Service enables fail-fast with its annotation. Only Services in kube-system may do so, because a user who can
     * write EndpointSlices could add other users' pods as endpoints.
     */
    private static boolean isRequestedBy(Service service) {
        Map<String, String> annotations =
                Objects.requireNonNullElse(service.getMetadata().getAnnotations(), Map.of());
        return "kube-system".equals(service.getMetadata().getNamespace()) && "true".equals(annotations.get(ANNOTATION));
    }

    static boolean isReady(Endpoint endpoint) {
        return endpoint.getConditions() == null
                || !Boolean.FALSE.equals(endpoint.getConditions().getReady());
    }

    private static List<String> addresses(Stream<Endpoint> endpoints) {
        return RuleValues.addresses(endpoints
                .flatMap(endpoint -> endpoint.getAddresses().stream())
                .distinct()
                .sorted()
                .toList());
    }

    /** A stored EndpointSlice is not validated again, so it can have addresses of the wrong family. */
    FailFast in(IpFamily family) {
        return new FailFast(family.filter(callers), family.filter(unreachable));
    }

    List<String> chain() {
        return callers.isEmpty() || unreachable.isEmpty()
                ? List.of("return")
                : List.of("ip saddr { %s } ip daddr { %s } tcp flags syn reject with tcp reset"
                        .formatted(String.join(", ", callers), String.join(", ", unreachable)));
    }
}
