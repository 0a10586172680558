package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects a Service's endpoints by their topology hints: those for this node, otherwise those for its zone. Pure.
 *
 * @param zone empty while the node has no zone label
 */
record TopologyHints(String node, Optional<String> zone) {
    /**
     * Returns the endpoints that are hinted for this node or its zone. Returns all endpoints if none matches, or if any endpoint lacks a
     * hint, as other proxies may expect. Endpoints on this node are always kept, because a traffic policy may need them.
     */
    List<Endpoint> of(List<Endpoint> ready) {
        return Stream.of(byNode(ready), byZone(ready))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(ready);
    }

    private Optional<List<Endpoint>> byNode(List<Endpoint> ready) {
        boolean areHinted =
                ready.stream().noneMatch(each -> hints(each).getForNodes().isEmpty());
        return areHinted ? chosen(ready, this::isForNode) : Optional.empty();
    }

    private Optional<List<Endpoint>> byZone(List<Endpoint> ready) {
        boolean areHinted =
                ready.stream().noneMatch(each -> hints(each).getForZones().isEmpty());
        return areHinted ? chosen(ready, this::isForZone) : Optional.empty();
    }

    private Optional<List<Endpoint>> chosen(List<Endpoint> ready, Predicate<Endpoint> isNear) {
        return ready.stream().anyMatch(isNear)
                ? Optional.of(ready.stream()
                        .filter(each -> isNear.test(each) || node.equals(each.getNodeName()))
                        .toList())
                : Optional.empty();
    }

    private boolean isForNode(Endpoint endpoint) {
        return hints(endpoint).getForNodes().stream().anyMatch(each -> node.equals(each.getName()));
    }

    private boolean isForZone(Endpoint endpoint) {
        return hints(endpoint).getForZones().stream()
                .anyMatch(each -> zone.filter(own -> own.equals(each.getName())).isPresent());
    }

    private static EndpointHints hints(Endpoint endpoint) {
        return Optional.ofNullable(endpoint.getHints()).orElseGet(EndpointHints::new);
    }
}
