package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.Sha256;
import io.kvorum.model.UrlHost;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the nftables table from Service ports. Names are derived from content, so that an unchanged Service has unchanged
 * rules. Pure; single use.
 *
 * <pre>
 *   addresses:  cluster address -> in-X ; load balancer -> lb-X -> out-X
 *   external-addresses: external IP -> out-X
 *   balancer-ports: any address of the node -> lb-X -> out-X
 *   node-ports: -> out-X ; out-X of a Local Service: in-cluster clients -> all-X
 *   in-X, all-X, out-X -> ep-X-Y: dnat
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

    private final String clusterCidr;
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
        this.clusterCidr = config.clusterCidr();
        this.config = config;
        this.scope = scope;
    }

    static NftTable table(List<ServicePortRules> rules, ProxyConfig config) {
        return table(rules, config, BalancerScope.ALL, FailFast.NONE);
    }

    static NftTable table(List<ServicePortRules> rules, ProxyConfig config, BalancerScope scope, FailFast failFast) {
        return table(rules, config, scope, failFast, List.of());
    }

    /** @param stalePods pod addresses to which connections are reset, unless this node's rules chose the address */
    static NftTable table(
            List<ServicePortRules> rules,
            ProxyConfig config,
            BalancerScope scope,
            FailFast failFast,
            List<String> stalePods) {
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
        rules.forEach(builder::add);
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

    private void add(ServicePortRules rule) {
        String id = id(rule.name());
        String listener = rule.listener(rule.clusterAddress());
        if (!addresses.containsKey(listener)) {
            if (rule.internalBackends().isEmpty()) {
                rejections.put(listener, rule.backends().isEmpty() ? REFUSE : "drop");
            } else {
                addresses.put(listener, "goto in-" + id);
                chains.put("in-" + id, forCluster(rule, rule.internalBackends(), id));
            }
        }
        if (!rule.outside().isEmpty()) {
            addOutside(rule, id);
        }
    }

    private List<String> forCluster(ServicePortRules rule, List<Backend> backends, String id) {
        List<String> lines = new ArrayList<>();
        lines.add(config.options().masqueradesAll() ? MARK : "ip saddr != " + clusterCidr + " " + MARK);
        lines.addAll(choice(rule, backends, id));
        return lines;
    }

    private void addOutside(ServicePortRules rule, String id) {
        ServicePortRules.Outside outside = rule.outside();
        List<String> lines = new ArrayList<>();
        if (!rule.backends().isEmpty()) {
            if (outside.local()) {
                chains.put("all-" + id, forCluster(rule, rule.backends(), id));
                lines.add("ip saddr " + clusterCidr + " goto all-" + id);
                lines.add("fib saddr type local goto all-" + id);
                if (rule.localBackends().isEmpty()) {
                    outside.virtualAddresses().forEach(address -> lines.add("ip daddr " + address + " goto all-" + id));
                } else {
                    lines.addAll(choice(rule, rule.localBackends(), id));
                }
            } else {
                lines.add(MARK);
                lines.addAll(choice(rule, rule.backends(), id));
            }
            chains.put("out-" + id, lines);
            leadOutside(rule, id);
        }
        if (rule.backends().isEmpty()
                || (outside.local() && rule.localBackends().isEmpty())) {
            rejectOutside(rule, rule.backends().isEmpty() ? REFUSE : "drop");
        }
    }

    private void leadOutside(ServicePortRules rule, String id) {
        ServicePortRules.Outside outside = rule.outside();
        outside.externalAddresses()
                .forEach(each -> externalAddresses.putIfAbsent(rule.listener(each), "goto out-" + id));
        outside.nodePort().ifPresent(port -> nodePorts.putIfAbsent(nodePort(rule, port), "goto out-" + id));
        String balanced = "goto out-" + id;
        if (!outside.sourceRanges().isEmpty() && !outside.balancerAddresses().isEmpty()) {
            String ranges = String.join(", ", outside.sourceRanges());
            chains.put("lb-" + id, List.of("ip saddr != { " + ranges + " } drop", "goto out-" + id));
            balanced = "goto lb-" + id;
        }
        for (String each : outside.balancerAddresses()) {
            boolean isOwn = each.equals(config.nodeAddress())
                    || config.externalAddresses().contains(each);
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

    private List<String> choice(ServicePortRules rule, List<Backend> backends, String id) {
        List<String> names =
                backends.stream().map(backend -> endpoint(rule, backend, id)).toList();
        List<String> lines = new ArrayList<>();
        rule.affinitySeconds()
                .ifPresent(seconds -> names.forEach(
                        name -> lines.add("ip saddr @" + affinitySet(name, seconds) + " goto ep-" + name)));
        String map = IntStream.range(0, names.size())
                .mapToObj(i -> i + " : goto ep-" + names.get(i))
                .collect(Collectors.joining(", "));
        lines.add(
                names.size() == 1
                        ? "goto ep-" + names.getFirst()
                        : config.options().scheduler().expression(names.size()) + " vmap { " + map + " }");
        return lines;
    }

    /**
     * Returns the name of an endpoint's session affinity set. The timeout is part of the name, because the kernel cannot change the
     * timeout of an existing set.
     */
    private static String affinitySet(String endpoint, int seconds) {
        return "stay-" + endpoint + "-" + seconds;
    }

    /** Creates the chain of one backend and returns its name without the prefix. Hairpin traffic is masqueraded. */
    private String endpoint(ServicePortRules rule, Backend backend, String id) {
        String name = id + "-" + id(backend.address() + ":" + backend.port());
        List<String> lines = new ArrayList<>();
        lines.add("ip saddr " + backend.address() + " " + MARK);
        rule.affinitySeconds().ifPresent(seconds -> {
            affinitySets.put(affinitySet(name, seconds), seconds);
            lines.add("update @" + affinitySet(name, seconds) + " { ip saddr }");
        });
        lines.add(
                "meta l4proto " + rule.protocol() + " dnat to " + UrlHost.of(backend.address()) + ":" + backend.port());
        chains.put("ep-" + name, lines);
        return name;
    }

    private static String id(String name) {
        return Sha256.hex(name).substring(0, 12);
    }
}
