package io.kvorum.network.kernel;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The host's interfaces, addresses and default routes at one moment; see rtnetlink(7). Immutable.
 *
 * @param defaultRoutes those of the main table, the preferred one first
 * @param tunnelLinks the interfaces that override these routes as a VPN client does: with another table, or with two /1 routes
 */
public record HostNetwork(
        List<Link> links, List<Address> addresses, List<DefaultRoute> defaultRoutes, Set<String> tunnelLinks) {
    private static final int IFLA_IFNAME = 3;
    private static final int IFLA_MASTER = 10;
    private static final int IFLA_LINKINFO = 18;
    private static final int IFLA_INFO_KIND = 1;

    private static final int ARPHRD_ETHER = 1;
    private static final int IFA_ADDRESS = 1;
    private static final int IFA_LOCAL = 2;
    private static final int IFA_CACHEINFO = 6;

    /** IFA_F_TEMPORARY, DADFAILED, DEPRECATED and TENTATIVE. */
    private static final int UNSTABLE_IPV6 = 0x01 | 0x08 | 0x20 | 0x40;

    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;
    private static final int RTA_PRIORITY = 6;
    private static final int RTA_PREFSRC = 7;
    private static final int RTA_MULTIPATH = 9;
    private static final int RT_TABLE_MAIN = 254;
    private static final int RTN_UNICAST = 1;

    /** A virtual IP is renewed every second, with a lifetime below this. */
    private static final int VIRTUAL_IP_SECONDS = 5;

    /**
     * A network interface.
     *
     * @param kind such as {@code bridge} or {@code wireguard}; empty for hardware
     * @param isPort true for a port of a bridge or a bond
     */
    public record Link(String name, String kind, boolean isEthernet, boolean isPort) {
        private static final Set<String> PHYSICAL_KINDS = Set.of("", "bond", "team", "vlan", "dsa");

        /** Returns true for Ethernet hardware, and for its bonds, VLANs and switch ports. No pod network assigns their addresses. */
        public boolean isPhysical() {
            return isEthernet && PHYSICAL_KINDS.contains(kind);
        }
    }

    /** @param isStable false for a virtual IP, and for one that has a narrow scope or is temporary, deprecated or unverified */
    public record Address(String link, IpNetwork cidr, boolean isStable) {}

    /** @param hint the route's source address, or else its gateway */
    public record DefaultRoute(IpFamily family, String link, Optional<String> hint) {}

    public HostNetwork {
        links = List.copyOf(links);
        addresses = List.copyOf(addresses);
        defaultRoutes = List.copyOf(defaultRoutes);
        tunnelLinks = Set.copyOf(tunnelLinks);
    }

    /** @throws KernelCallFailed if the kernel rejects a query */
    public static HostNetwork read() {
        Map<Integer, Link> links = new TreeMap<>();
        NetworkDevice.LINKS
                .list(0, _ -> true)
                .forEach(entry -> links.put(entry.body().getInt(4), link(entry)));
        List<Address> addresses = new ArrayList<>();
        List<Map.Entry<Long, DefaultRoute>> routes = new ArrayList<>();
        Set<String> tunnelLinks = new HashSet<>();
        for (IpFamily family : IpFamily.values()) {
            int code = NetworkDevice.code(family);
            // A kernel without the family responds with the objects of all others.
            Predicate<NetlinkQuery.Message> isOfFamily = entry -> entry.body().get(0) == code;
            for (NetlinkQuery.Message entry : NetworkDevice.ADDRESSES.list(code, isOfFamily)) {
                Link link = links.get(entry.body().getInt(4));
                if (link != null) {
                    address(link, entry).ifPresent(addresses::add);
                }
            }
            for (NetlinkQuery.Message entry :
                    NetworkDevice.ROUTES.list(code, isOfFamily.and(HostNetwork::coversInternet))) {
                Link link = links.get(outputOf(entry));
                if (link != null && !isDefault(entry)) {
                    tunnelLinks.add(link.name());
                } else if (link != null) {
                    Optional<String> hint = entry.address(RTA_PREFSRC).or(() -> entry.address(RTA_GATEWAY));
                    routes.add(Map.entry(
                            Integer.toUnsignedLong(entry.number(RTA_PRIORITY)),
                            new DefaultRoute(family, link.name(), hint)));
                }
            }
        }
        routes.sort(Map.Entry.comparingByKey());
        return new HostNetwork(
                List.copyOf(links.values()),
                addresses,
                routes.stream().map(Map.Entry::getValue).toList(),
                tunnelLinks);
    }

    /** Reads only the interfaces, because the number of routes grows with the cluster. */
    public static List<Link> readLinks() {
        return NetworkDevice.LINKS.list(0, _ -> true).stream()
                .map(entry -> link(entry))
                .toList();
    }

    private static Link link(NetlinkQuery.Message entry) {
        return new Link(
                entry.text(IFLA_IFNAME),
                entry.nested(IFLA_LINKINFO).text(IFLA_INFO_KIND),
                entry.body().getShort(2) == ARPHRD_ETHER,
                entry.number(IFLA_MASTER) != 0);
    }

    private static Optional<Address> address(Link link, NetlinkQuery.Message entry) {
        int prefix = Byte.toUnsignedInt(entry.body().get(1));
        ByteBuffer lifetimes = entry.nested(IFA_CACHEINFO).body();
        boolean isShortLived =
                lifetimes.limit() >= 8 && Integer.toUnsignedLong(lifetimes.getInt(4)) < VIRTUAL_IP_SECONDS;
        // On a point-to-point link, IFA_ADDRESS is the peer.
        return entry.address(IFA_LOCAL)
                .or(() -> entry.address(IFA_ADDRESS))
                .flatMap(IpNetwork::address)
                .map(own -> new Address(
                        link.name(),
                        new IpNetwork(own.address(), prefix, own.bits()),
                        entry.body().get(3) == 0
                                && !(isShortLived && prefix == own.bits())
                                && (own.isIpv4() || (entry.body().get(2) & UNSTABLE_IPV6) == 0)));
    }

    private static boolean coversInternet(NetlinkQuery.Message route) {
        return Byte.toUnsignedInt(route.body().get(1)) <= 1 && route.body().get(7) == RTN_UNICAST;
    }

    private static boolean isDefault(NetlinkQuery.Message route) {
        return route.body().get(1) == 0 && Byte.toUnsignedInt(route.body().get(4)) == RT_TABLE_MAIN;
    }

    /** Returns the interface of the first next hop. */
    private static int outputOf(NetlinkQuery.Message route) {
        ByteBuffer hops = route.nested(RTA_MULTIPATH).body();
        return hops.limit() >= 8 ? hops.getInt(4) : route.number(RTA_OIF);
    }

    public Optional<Link> link(String name) {
        return links.stream().filter(link -> link.name().equals(name)).findFirst();
    }

    /** Returns the interface's entry for an address, whether or not it is stable. */
    public Optional<Address> find(String address) {
        String canonical = IpNetwork.canonical(address);
        return addresses.stream()
                .filter(each -> each.cidr().addressText().equals(canonical))
                .findFirst();
    }

    /** Returns true if packets to this address are for the host. */
    public boolean isLocal(String address) {
        return find(address).isPresent()
                || IpNetwork.address(address).filter(IpNetwork::isLoopback).isPresent();
    }
}
