package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the nftables table: the maps that lead to the {@link ServiceChains} of each port. Pure; single use.
 *
 * <pre>
 *   addresses:  cluster address -> in-X ; load balancer -> lb-X -> out-X
 *   external-addresses: external IP -> out-X
 *   balancer-ports: any address of the node -> lb-X -> out-X
 *   node-ports: -> out-X
 * </pre>
 */
final class NftTableBuilder {
    static final String ADDRESSES = "addresses";
    static final String EXTERNAL_ADDRESSES = "external-addresses";
    static final String NODE_PORTS = "node-ports";
    static final String BALANCER_PORTS = "balancer-ports";
    static final String REJECTIONS = "refusals";
    static final String NODE_PORT_REJECTIONS = "node-port-refusals";

    static final String MARK = "meta mark set meta mark or 0x4000";
    private static final String REFUSE = "goto refuse";

    private final ProxyConfig config;
    private final BalancerScope scope;
    private final SortedMap<String, String> balancerPorts = new TreeMap<>();
    private final SortedMap<String, String> addresses = new TreeMap<>();
    private final SortedMap<String, String> externalAddresses = new TreeMap<>();
    private final SortedMap<String, String> nodePorts = new TreeMap<>();
    private final SortedMap<String, String> rejections = new TreeMap<>();
    private final SortedMap<String, String> nodePortRejections = new TreeMap<>();
    private final SortedMap<String, List<String>> chains = new TreeMap<>();
    private final SortedMap<String, Integer> affinitySets = new TreeMap<>();

    private NftTableBuilder(ProxyConfig config, BalancerScope scope) {
        this.config = config;
        this.scope = scope;
    }

    static NftTable table(List<ServicePortRules> rules, ProxyConfig config) {
        return table(rules, config, BalancerScope.ALL, FailFast.NONE);
    }

    static NftTable table(List<ServicePortRules> rules, ProxyConfig config, BalancerScope scope, FailFast failFast) {
        return table(rules, config, scope, failFast, List.of(), new SyncCache<>());
    }

    /** @param stalePods pod addresses to which connections are reset, unless this node's rules chose the address */
    static NftTable table(
            List<ServicePortRules> rules,
            ProxyConfig config,
            BalancerScope scope,
            FailFast failFast,
            List<String> stalePods,
            SyncCache<String, ServiceChains> cache) {
        NftTableBuilder builder = new NftTableBuilder(config, scope);
        builder.chains.put("balancers", routable(config.family(), scope.chain(config.family(), BALANCER_PORTS)));
        builder.chains.put(
                "to-node-ports", routable(config.family(), config.options().nodePortChain(NODE_PORTS)));
        builder.chains.put("refuse-node-ports", config.options().nodePortChain(NODE_PORT_REJECTIONS));
        builder.chains.put("fail-fast", failFast.in(config.family()).chain());
        builder.chains.put(
                "stale-pods",
                List.of(
                        stalePods.isEmpty()
                                ? "return"
                                : "ct direction original ct original ip daddr { %s } goto refuse"
                                        .formatted(String.join(", ", stalePods))));
        builder.chains.put("loopback", NftScript.loopbackGuard(config.family()));
        config.clusterDns().get().ifPresent(builder::addDns);
        cache.startSync();
        for (ServicePortRules rule : rules) {
            builder.add(rule, cache.get(rule.name(), List.of(rule), () -> new ServiceChains(rule, config)));
        }
        // If two Services claim one external address, the first Service gets the address, and the reject rules of the
        // second must not apply to it.
        builder.rejections.keySet().removeAll(builder.addresses.keySet());
        builder.rejections.keySet().removeAll(builder.externalAddresses.keySet());
        builder.nodePortRejections.keySet().removeAll(builder.nodePorts.keySet());
        SortedMap<String, SortedMap<String, String>> maps = new TreeMap<>();
        maps.put(ADDRESSES, builder.addresses);
        maps.put(EXTERNAL_ADDRESSES, builder.externalAddresses);
        maps.put(NODE_PORTS, builder.nodePorts);
        maps.put(BALANCER_PORTS, builder.balancerPorts);
        maps.put(REJECTIONS, builder.rejections);
        maps.put(NODE_PORT_REJECTIONS, builder.nodePortRejections);
        return new NftTable(builder.chains, maps, builder.affinitySets);
    }

    /** The kernel cannot route ::1 to pods. Refusing such a connection lets a client of localhost try 127.0.0.1 at once. */
    static List<String> routable(IpFamily family, List<String> rules) {
        return family == IpFamily.IPV4
                ? rules
                : Stream.concat(Stream.of("ip daddr ::1 return"), rules.stream())
                        .toList();
    }

    /** This node serves DNS regardless of the endpoints, so the source address is preserved. */
    private void addDns(DnsRedirect dns) {
        // Without the service proxy, pods send their queries to the server's address.
        boolean servesDirectQueries = !config.leadsServices() || !dns.isAddressShared(scope);
        chains.putAll(dns.chains(servesDirectQueries));
        addresses.putAll(dns.verdicts(servesDirectQueries));
    }

    private void add(ServicePortRules rule, ServiceChains own) {
        own.addTo(chains, affinitySets);
        String listener = rule.listener(rule.clusterAddress());
        String rejection = rule.backends().isEmpty() ? REFUSE : "drop";
        if (!addresses.containsKey(listener)) {
            if (rule.internalBackends().isEmpty()) {
                rejections.put(listener, rejection);
            } else {
                addresses.put(listener, own.insideVerdict());
            }
        }
        if (rule.outside().isEmpty()) {
            return;
        }
        if (!rule.backends().isEmpty()) {
            leadOutside(rule, own);
        }
        if (rule.backends().isEmpty()
                || (rule.outside().local() && rule.localBackends().isEmpty())) {
            rejectOutside(rule, rejection);
        }
    }

    private void leadOutside(ServicePortRules rule, ServiceChains own) {
        ServicePortRules.Outside outside = rule.outside();
        outside.externalAddresses()
                .forEach(each -> externalAddresses.putIfAbsent(rule.listener(each), own.outsideVerdict()));
        outside.nodePort().ifPresent(port -> nodePorts.putIfAbsent(nodePort(rule, port), own.outsideVerdict()));
        String balanced = own.balancerVerdict();
        for (String each : outside.balancerAddresses()) {
            boolean isOwn = config.isOwn(each);
            if (!isOwn || scope.allows(each)) {
                addresses.putIfAbsent(rule.listener(each), balanced);
            }
            if (isOwn) {
                balancerPorts.putIfAbsent(nodePort(rule, rule.port()), balanced);
            }
        }
    }

    /**
     * A Local Service without local backends drops packets, so that load balancers try another node. In-cluster clients do not reach
     * this rule.
     */
    private void rejectOutside(ServicePortRules rule, String verdict) {
        ServicePortRules.Outside outside = rule.outside();
        outside.externalAddresses().forEach(each -> rejections.putIfAbsent(rule.listener(each), verdict));
        outside.balancerAddresses().forEach(each -> rejections.putIfAbsent(rule.listener(each), verdict));
        outside.nodePort().ifPresent(port -> nodePortRejections.putIfAbsent(nodePort(rule, port), verdict));
    }

    private static String nodePort(ServicePortRules rule, int port) {
        return rule.protocol() + " . " + port;
    }
}
