package io.kvorum.server.host;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.kernel.HostNetwork;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Selects a node's address of one IP family among those that the host has. Pure. */
record AddressDetection(HostNetwork host, IpFamily family) {
    /** The devices of Kvorum, of other pod networks and of containers. */
    private static final Pattern POD_DEVICES =
            Pattern.compile("lo|(cni|flannel|veth|docker|kube|nodelocaldns|cali|lxc[0-9a-f]{12}|cilium).*");

    /** The kinds of interfaces that lead to the site's network if the host is a container. */
    private static final Set<String> CONTAINER_KINDS = Set.of("macvlan", "ipvlan", "veth");

    /**
     * What is known about the node.
     *
     * @param previous the interface and address that it has used
     * @param certified the addresses in its certificate, for a node that has no record of its interface
     * @param isOverdue true if it has waited too long for the previous interface
     */
    record History(Optional<NodeInterface> previous, Supplier<List<String>> certified, boolean isOverdue) {}

    /** @param isProvisional true if the node must move when a better address appears */
    record Choice(NodeInterface selected, boolean isProvisional) {}

    /** Returns empty if the node must wait. */
    Optional<Choice> select(History history) {
        NodeInterface previous = history.previous().orElse(null);
        if (previous == null) {
            List<String> certified = history.certified().get();
            return certified(certified, host.tunnelLinks()::contains)
                    .or(this::ofDefaultRoute)
                    .map(found -> new Choice(found, false))
                    .or(() -> guess(certified).map(found -> new Choice(found, isAnyInterfaceWaiting())));
        }
        Optional<NodeInterface> kept = on(previous.name(), history.previous())
                .filter(found -> previous.isSingleAddress() || !found.isSingleAddress() || isRouteSource(found))
                .or(() -> inSameNetwork(previous));
        if (kept.isPresent() || !history.isOverdue()) {
            return kept.map(found -> new Choice(found, false));
        }
        return host.link(previous.name()).isPresent()
                ? ofDefaultRoute().map(found -> new Choice(found, true))
                : select(new History(Optional.empty(), history.certified(), true));
    }

    /** Returns the address of a named interface, whatever its kind. */
    Optional<NodeInterface> on(String name, Optional<NodeInterface> previous) {
        return stable().filter(each -> each.name().equals(name))
                .min(Comparator.comparing((NodeInterface each) -> !isRouteSource(each))
                        .thenComparing(each -> !previous.equals(Optional.of(each)))
                        .thenComparing(NodeInterface::isSingleAddress));
    }

    /** Returns true if the route names the address as its source, or if its gateway is in the address's network. */
    private boolean isRouteSource(NodeInterface address) {
        return routes(family)
                .filter(route -> route.link().equals(address.name()))
                .flatMap(route -> route.hint().flatMap(IpNetwork::address).stream())
                .anyMatch(hint -> host.find(hint.addressText()).isPresent()
                        ? hint.addressText().equals(address.address())
                        : address.cidr().contains(hint));
    }

    /** Finds the network after the cable was moved to another port, or the interface was renamed or put into a bridge. */
    private Optional<NodeInterface> inSameNetwork(NodeInterface previous) {
        return candidates()
                .filter(each -> each.cidr().prefix() == previous.cidr().prefix()
                        && previous.cidr().contains(each.cidr()))
                .min(Comparator.comparing(each -> !each.cidr().equals(previous.cidr())));
    }

    /** Many networks have IPv6 addresses, but only an IPv4 gateway. */
    private Optional<NodeInterface> ofDefaultRoute() {
        return Stream.concat(routes(family), routes(IpFamily.IPV4))
                .flatMap(route -> on(route.link(), Optional.empty()).stream())
                .findFirst();
    }

    private Optional<NodeInterface> certified(List<String> certified, Predicate<String> isOnLink) {
        return candidates()
                .filter(each -> isOnLink.test(each.name()) && certified.contains(each.address()))
                .findFirst();
    }

    private Optional<NodeInterface> guess(List<String> certified) {
        return certified(certified, _ -> true)
                .or(() -> firstOn(this::leadsToSite))
                .or(() -> firstOn(link -> link.kind().equals("dummy") && !isOfPods(link.name())));
    }

    private Optional<NodeInterface> firstOn(Predicate<HostNetwork.Link> filter) {
        return host.links().stream()
                .filter(filter)
                .flatMap(link -> on(link.name(), Optional.empty()).stream())
                .findFirst();
    }

    /** Returns true if an interface may still get a lease, and with it the default route. */
    private boolean isAnyInterfaceWaiting() {
        return host.links().stream()
                .filter(link -> leadsToSite(link) && !link.isPort())
                .anyMatch(link -> on(link.name(), Optional.empty()).isEmpty());
    }

    private boolean leadsToSite(HostNetwork.Link link) {
        return (link.isPhysical() || (link.isEthernet() && CONTAINER_KINDS.contains(link.kind())))
                && !isOfPods(link.name());
    }

    private static boolean isOfPods(String name) {
        return POD_DEVICES.matcher(name).matches();
    }

    private Stream<HostNetwork.DefaultRoute> routes(IpFamily of) {
        return host.defaultRoutes().stream().filter(route -> route.family() == of);
    }

    private Stream<NodeInterface> candidates() {
        return stable().filter(each -> !isOfPods(each.name()));
    }

    private Stream<NodeInterface> stable() {
        return host.addresses().stream()
                .filter(HostNetwork.Address::isStable)
                .map(NodeInterface::of)
                .filter(each -> each.cidr().family() == family
                        && IpNetwork.address(each.address())
                                .filter(IpNetwork::isUnicastBeyondHost)
                                .isPresent()
                        && !each.address().equals(DnsConfig.localAddress(family)));
    }
}
