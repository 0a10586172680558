package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.network.RuleValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the endpoints that get traffic, by the state of their nodes. Pods of a starting node are used only if their Service has no
 * others: without a quorum such a node never reports its pods, but is a better choice than an unreachable one. Single use.
 */
final class UsableEndpoints {
    private final EndpointNodes nodes;
    private final Set<String> unreachable;
    private final Set<String> starting;
    private final List<EndpointSlice> slices = new ArrayList<>();
    private final Set<Endpoint> avoided = Collections.newSetFromMap(new IdentityHashMap<>());

    /** @param starting the nodes that respond, but have not reported their pods since they booted */
    UsableEndpoints(EndpointNodes nodes, Set<String> unreachable, Set<String> starting) {
        this.nodes = nodes;
        this.unreachable = unreachable;
        this.starting = starting;
    }

    /** Adds all slices of one Service. */
    void add(List<EndpointSlice> ofService) {
        boolean hasAlternative = !starting.isEmpty()
                && endpoints(ofService)
                        .anyMatch(each -> FailFast.isReady(each) && !isOn(unreachable, each) && !isOn(starting, each));
        add(ofService, hasAlternative ? starting : Set.of());
    }

    /**
     * Adds the slices of the API servers, which serve before their nodes have reported any pods.
     *
     * @param stopped the nodes whose process does not run; they are used only if there is no other server
     * @param ownServer used if all listed servers are unreachable or the list is outdated, because a server cannot list itself without
     *     a quorum
     */
    void addApiServers(List<EndpointSlice> stored, Set<String> stopped, Optional<String> ownServer) {
        List<EndpointSlice> listed =
                ownServer.filter(address -> predatesAddress(stored, address)).isPresent() ? List.of() : stored;
        boolean hasAlternative = endpoints(listed).anyMatch(each -> isUsable(each) && !isOn(stopped, each));
        add(listed, hasAlternative ? stopped : Set.of());
        if (!stored.isEmpty() && endpoints(listed).noneMatch(this::isUsable)) {
            ownServer
                    .map(address -> new EndpointBuilder().withAddresses(address).build())
                    .ifPresent(own -> slices.add(
                            stored.getFirst().edit().withEndpoints(own).build()));
        }
    }

    /** Returns true if the slices list this server's previous address. The other servers' addresses have then often changed too. */
    private boolean predatesAddress(List<EndpointSlice> apiServers, String ownAddress) {
        List<String> listed = RuleValues.addresses(endpoints(apiServers)
                .flatMap(each -> each.getAddresses().stream())
                .toList());
        return endpoints(apiServers).anyMatch(nodes::isLocal)
                && RuleValues.address(ownAddress)
                        .filter(own -> !listed.contains(own))
                        .isPresent();
    }

    /** Copies a slice with avoided endpoints, because the slices of other Services may share its instances. */
    private void add(List<EndpointSlice> ofService, Set<String> avoidedNodes) {
        for (EndpointSlice slice : ofService) {
            if (avoidedNodes.isEmpty() || endpoints(List.of(slice)).noneMatch(each -> isOn(avoidedNodes, each))) {
                slices.add(slice);
            } else {
                EndpointSlice copy = slice.edit().build();
                copy.getEndpoints().stream()
                        .filter(each -> isOn(avoidedNodes, each))
                        .forEach(avoided::add);
                slices.add(copy);
            }
        }
    }

    List<EndpointSlice> slices() {
        return List.copyOf(slices);
    }

    boolean isUsable(Endpoint endpoint) {
        return !isOn(unreachable, endpoint) && !avoided.contains(endpoint);
    }

    /** Returns the addresses whose open connections cannot continue. */
    Set<String> unreachableAddresses() {
        return unreachable.isEmpty()
                ? Set.of()
                : endpoints(slices)
                        .filter(each -> isOn(unreachable, each))
                        .flatMap(each -> each.getAddresses().stream())
                        .collect(Collectors.toSet());
    }

    private boolean isOn(Set<String> names, Endpoint endpoint) {
        return nodes.of(endpoint).filter(names::contains).isPresent();
    }

    private static Stream<Endpoint> endpoints(List<EndpointSlice> slices) {
        return slices.stream()
                .flatMap(slice -> Stream.ofNullable(slice.getEndpoints()))
                .flatMap(List::stream);
    }
}
