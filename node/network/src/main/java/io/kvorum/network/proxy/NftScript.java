package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.network.NftRuleset;
import io.kvorum.network.NftRuleset.ElementSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Renders the Service table as nft transactions, in full or as a change from the previous state. A connection costs one map
 * lookup, regardless of the number of Services. Pure.
 *
 * <pre>
 *   prerouting, output -> services -> map addresses (address . protocol . port) -> chains that choose a backend
 *                                  -> to-node-ports -> map node-ports (protocol . port), node's own addresses
 *                                  -> balancers -> map balancer-ports (protocol . port), node's own addresses
 *                                  -> map external-addresses (address . protocol . port)
 *   postrouting: marked packets are masqueraded
 *   loopback: packets from other hosts with loopback addresses are dropped
 *   forward, input, output: maps of the ports without a backend, which are rejected or dropped
 * </pre>
 */
final class NftScript {
    static final String TABLE = "kvorum-services";
    private static final String ADDRESS_KEY = "ipv4_addr . inet_proto . inet_service";
    private static final String PORT_KEY = "inet_proto . inet_service";
    private static final SortedMap<String, String> KEYS = new TreeMap<>(Map.of(
            NftTableBuilder.ADDRESSES,
            ADDRESS_KEY,
            NftTableBuilder.EXTERNAL_ADDRESSES,
            ADDRESS_KEY,
            NftTableBuilder.NODE_PORTS,
            PORT_KEY,
            NftTableBuilder.BALANCER_PORTS,
            PORT_KEY,
            NftTableBuilder.REJECTIONS,
            ADDRESS_KEY,
            NftTableBuilder.NODE_PORT_REJECTIONS,
            PORT_KEY));

    private static final SortedMap<String, List<String>> HOOKS = Collections.unmodifiableSortedMap(hooks());

    private NftScript() {}

    /** A script that replaces any existing table. */
    static String whole(NftTable table) {
        return ruleset(table).whole();
    }

    /** The change between two states. Shared rules and learned session affinity are not touched. */
    static String change(NftTable before, NftTable after) {
        return ruleset(after).changeFrom(ruleset(before));
    }

    /** The kernel routes loopback addresses for node ports; other hosts must not be able to use that. */
    static List<String> loopbackGuard(IpFamily family) {
        return List.of(
                "type filter hook prerouting priority raw; policy accept;",
                "iifname \"lo\" accept",
                "ip daddr " + family.loopbackCidr() + " drop",
                "ip saddr " + family.loopbackCidr() + " drop");
    }

    static NftRuleset ruleset(NftTable table) {
        SortedMap<String, ElementSet> sets = new TreeMap<>();
        KEYS.forEach((name, key) -> sets.put(name, new ElementSet("type " + key + " : verdict", table.map(name))));
        // The kernel limits a dynamic set to 65,535 elements. If the script states that size, it allocates 2 MiB at
        // once.
        table.affinitySets()
                .forEach((name, seconds) -> sets.put(
                        name,
                        new ElementSet(
                                "type ipv4_addr; flags dynamic,timeout; timeout " + seconds + "s",
                                Collections.emptySortedMap())));
        SortedMap<String, List<String>> chains = new TreeMap<>(table.chains());
        chains.putAll(HOOKS);
        return new NftRuleset(TABLE, sets, chains);
    }

    private static SortedMap<String, List<String>> hooks() {
        SortedMap<String, List<String>> chains = new TreeMap<>();
        // The kernel limits the rate of ICMP errors, so most clients would time out without a reset.
        chains.put("refuse", List.of("meta l4proto tcp reject with tcp reset", "reject"));
        chains.put(
                "services",
                List.of(
                        "ip daddr . meta l4proto . th dport vmap @addresses",
                        "fib daddr type local jump to-node-ports",
                        "fib daddr type local jump balancers",
                        // Last, because an external IP can be an address of this host that its Node does not list.
                        "ip daddr . meta l4proto . th dport vmap @external-addresses"));
        // Before the hostPort rules, so that a pod bound to the node later does not take a load balancer's port.
        chains.put(
                "prerouting", List.of("type nat hook prerouting priority dstnat - 1; policy accept;", "jump services"));
        chains.put("output", List.of("type nat hook output priority -101; policy accept;", "jump services"));
        chains.put(
                "postrouting",
                List.of(
                        "type nat hook postrouting priority srcnat - 1; policy accept;",
                        "meta mark and 0x4000 != 0x4000 return",
                        "meta mark set meta mark xor 0x4000",
                        "masquerade fully-random"));

        for (String hook : List.of("input", "forward", "output")) {
            chains.put(
                    "refuse-" + hook,
                    List.of(
                            "type filter hook " + hook + " priority filter - 10; policy accept;",
                            // A Service can name the source port of a connection that this node opened.
                            "ct direction reply return",
                            "ip daddr . meta l4proto . th dport vmap @refusals",
                            "fib daddr type local jump refuse-node-ports"));
        }
        chains.put(
                "fail-fast-forward",
                List.of(
                        "type filter hook forward priority filter - 11; policy accept;",
                        "jump fail-fast",
                        "jump stale-pods"));
        return chains;
    }
}
