package io.kvorum.network.proxy;

import static io.kvorum.network.proxy.NftTableBuilder.MARK;

import io.kvorum.model.Sha256;
import io.kvorum.model.UrlHost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The chains of one Service port. Their names are derived from content, so that an unchanged Service has unchanged rules. Immutable.
 *
 * <pre>
 *   in-X:  clients of the cluster IP        lb-X -> out-X: clients of other addresses
 *   all-X: in-cluster clients of the other addresses of a Local Service
 *   in-X, all-X, out-X -> dnat, or ep-X-Y -> dnat
 * </pre>
 */
final class ServiceChains {
    /**
     * Up to this many backends are selected by a rule each. Every transaction takes time for each chain and map of the whole table, but
     * only for the rules that it changes.
     */
    static final int MAX_SEQUENTIAL = 16;

    private final ServicePortRules rule;
    private final ProxyConfig config;
    private final String id;
    private final Map<String, List<String>> chains;
    private final Map<String, Integer> affinitySets;

    ServiceChains(ServicePortRules rule, ProxyConfig config) {
        this.rule = rule;
        this.config = config;
        this.id = id(rule.name());
        this.chains = LinkedHashMap.newLinkedHashMap(2);
        this.affinitySets = new TreeMap<>();
        if (!rule.internalBackends().isEmpty()) {
            chains.put("in-" + id, forCluster(rule.internalBackends()));
        }
        if (!rule.outside().isEmpty() && !rule.backends().isEmpty()) {
            addOutside();
        }
    }

    void addTo(Map<String, List<String>> allChains, Map<String, Integer> allAffinitySets) {
        allChains.putAll(chains);
        allAffinitySets.putAll(affinitySets);
    }

    String insideVerdict() {
        return "goto in-" + id;
    }

    String outsideVerdict() {
        return "goto out-" + id;
    }

    String balancerVerdict() {
        return chains.containsKey("lb-" + id) ? "goto lb-" + id : outsideVerdict();
    }

    private List<String> forCluster(List<Backend> backends) {
        List<String> lines = new ArrayList<>();
        lines.add(config.options().masqueradesAll() ? MARK : "ip saddr != " + config.clusterCidr() + " " + MARK);
        lines.addAll(choice(backends));
        return List.copyOf(lines);
    }

    private void addOutside() {
        ServicePortRules.Outside outside = rule.outside();
        List<String> lines = new ArrayList<>();
        if (outside.local()) {
            chains.put("all-" + id, forCluster(rule.backends()));
            lines.add("ip saddr " + config.clusterCidr() + " goto all-" + id);
            lines.add("fib saddr type local goto all-" + id);
            if (rule.localBackends().isEmpty()) {
                outside.virtualAddresses().forEach(address -> lines.add("ip daddr " + address + " goto all-" + id));
            } else {
                lines.addAll(choice(rule.localBackends()));
            }
        } else {
            lines.add(MARK);
            lines.addAll(choice(rule.backends()));
        }
        chains.put("out-" + id, List.copyOf(lines));
        if (!outside.sourceRanges().isEmpty() && !outside.balancerAddresses().isEmpty()) {
            String ranges = String.join(", ", outside.sourceRanges());
            chains.put("lb-" + id, List.of("ip saddr != { " + ranges + " } drop", outsideVerdict()));
        }
    }

    private List<String> choice(List<Backend> backends) {
        List<String> lines = new ArrayList<>();
        rule.affinitySeconds()
                .ifPresent(seconds -> backends.forEach(
                        backend -> lines.add("ip saddr @" + affinitySet(backend, seconds) + " " + viaChain(backend))));
        ProxyOptions.Scheduler scheduler = config.options().scheduler();
        int count = backends.size();
        if (count > MAX_SEQUENTIAL) {
            lines.add(IntStream.range(0, count)
                    .mapToObj(i -> i + " : " + viaChain(backends.get(i)))
                    .collect(Collectors.joining(", ", scheduler.expression(count) + " vmap { ", " }")));
            return lines;
        }
        for (int i = 0; i < count; i++) {
            Backend backend = backends.get(i);
            boolean needsChain =
                    !backend.isOnOtherNode() || rule.affinitySeconds().isPresent();
            lines.add((i == count - 1 ? "" : scheduler.selects(i, count) + " ")
                    + (needsChain ? viaChain(backend) : dnat(backend)));
        }
        return lines;
    }

    /** Creates the chain of one backend, which masquerades hairpin traffic and records the affinity, and returns its verdict. */
    private String viaChain(Backend backend) {
        List<String> lines = new ArrayList<>();
        lines.add("ip saddr " + backend.address() + " " + MARK);
        rule.affinitySeconds().ifPresent(seconds -> {
            affinitySets.put(affinitySet(backend, seconds), seconds);
            lines.add("update @" + affinitySet(backend, seconds) + " { ip saddr }");
        });
        lines.add(dnat(backend));
        String name = "ep-" + name(backend);
        chains.put(name, List.copyOf(lines));
        return "goto " + name;
    }

    private String dnat(Backend backend) {
        return "meta l4proto " + rule.protocol() + " dnat to " + UrlHost.of(backend.address()) + ":" + backend.port();
    }

    /** The timeout is part of the name, because the kernel cannot change the timeout of an existing set. */
    private String affinitySet(Backend backend, int seconds) {
        return "stay-" + name(backend) + "-" + seconds;
    }

    private String name(Backend backend) {
        return id + "-" + id(backend.address() + ":" + backend.port());
    }

    private static String id(String name) {
        return Sha256.hex(name).substring(0, 12);
    }
}
