package io.kvorum.network.policy;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.model.IpFamily;
import io.kvorum.model.Sha256;
import io.kvorum.network.NftRuleset;
import io.kvorum.network.NftRuleset.ElementSet;
import io.kvorum.network.policy.AllowedTraffic.Ports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the nftables table that enforces policies for the pods of one node. A new connection costs a few lookups, regardless
 * of the number of policies. Names are derived from content, so that adding or removing a pod changes only set elements. Pure;
 * single use.
 *
 * <pre>
 *   forward -> map egress (source address)       -> out-X: by port -> to-Y: is the destination in set to-Y?
 *           -> map ingress (destination address) -> in-X: by port -> from-Y: is the source in set from-Y?
 *   input   -> map egress: traffic from pods to their own node
 * </pre>
 */
final class PolicyTable {
    static final String TABLE = "kvorum-policies";
    static final NftRuleset NONE = NftRuleset.none(TABLE);
    static final String REFUSE = "refuse";
    /** The NFLOG group that K3s's documentation tells users to read with tcpdump or ulogd. */
    static final String LOG = "limit rate 10/second burst 10 packets log prefix \"DROP by network policy \" group 100";

    static final String REJECT = "counter reject";
    private static final String ADDRESS = "type ipv4_addr";
    private static final String VERDICTS = "type ipv4_addr : verdict";
    private static final String ITSELF = "itself";
    private static final List<String> PROTOCOLS = List.of("tcp", "udp", "sctp");

    /** @param namespaces their labels, by name */
    record View(
            IpFamily family,
            List<NetworkPolicy> policies,
            Map<String, Map<String, String>> namespaces,
            List<PolicyPod> pods) {
        View {
            policies = List.copyOf(policies);
            namespaces = Map.copyOf(namespaces);
            pods = List.copyOf(pods);
        }
    }

    private final View view;
    private final Consumer<NetworkPolicy> overBudget;
    private final Map<String, RuleBudget> budgets = new HashMap<>();
    private final SortedMap<String, ElementSet> sets = new TreeMap<>();
    private final SortedMap<String, List<String>> chains = new TreeMap<>();

    /** A script that tests whether the kernel can log; it may lack the module. */
    static String logTrial() {
        return "table ip %s-trial {\n chain some {\n %s\n }\n}\n".formatted(TABLE, LOG);
    }

    private PolicyTable(View view, Consumer<NetworkPolicy> overBudget) {
        this.overBudget = overBudget;
        this.view = view;
    }

    /**
     * Empty if no policy selects a pod of this node.
     *
     * @param rejection the rules for packets that no policy allows
     * @param overBudget receives the policies of each pod that is isolated because they need too many rules
     */
    static NftRuleset of(View view, String node, List<String> rejection, Consumer<NetworkPolicy> overBudget) {
        var table = new PolicyTable(view, overBudget);
        table.chains.put(REFUSE, rejection);
        return table.build(node);
    }

    private NftRuleset build(String node) {
        Map<String, List<NetworkPolicy>> byNamespace = view.policies().stream()
                .collect(Collectors.groupingBy(policy -> policy.getMetadata().getNamespace()));
        SortedMap<String, String> ingress = new TreeMap<>();
        SortedMap<String, String> egress = new TreeMap<>();
        SortedMap<String, String> itself = new TreeMap<>();
        for (PolicyPod pod : view.pods()) {
            if (pod.node().equals(node)) {
                List<NetworkPolicy> selecting = byNamespace.getOrDefault(pod.namespace(), List.of()).stream()
                        .filter(policy ->
                                LabelSelectors.matches(policy.getSpec().getPodSelector(), pod.labels()))
                        .toList();
                restrict(pod, Direction.INGRESS, selecting, ingress);
                restrict(pod, Direction.EGRESS, selecting, egress);
                if (!selecting.isEmpty()) {
                    itself.put(pod.address() + " . " + pod.address(), "");
                }
            }
        }
        if (itself.isEmpty()) {
            return NONE;
        }
        sets.put("ingress", new ElementSet(VERDICTS, ingress));
        sets.put("egress", new ElementSet(VERDICTS, egress));
        sets.put(ITSELF, new ElementSet("type ipv4_addr . ipv4_addr", itself));
        addHooks();
        return new NftRuleset(TABLE, sets, chains);
    }

    private void addHooks() {
        List<String> common = new ArrayList<>(List.of("ct state established,related accept"));
        // As in K3s: policies apply to ports, and ICMP has none.
        common.add(view.family()
                .select(
                        "icmp type { echo-request, destination-unreachable, time-exceeded } accept",
                        "icmpv6 type { echo-request, destination-unreachable, time-exceeded, packet-too-big, nd-neighbor-solicit, nd-neighbor-advert,"
                                + " mld-listener-report, mld2-listener-report } accept"));
        if (view.family() == IpFamily.IPV6) {
            // No policy knows the link-local addresses of the pods on the bridge.
            common.addAll(List.of("iifname cni0 ip saddr fe80::/10 drop", "oifname cni0 ip daddr fe80::/10 drop"));
        }
        String egress = "ip saddr vmap @egress";
        addHook(
                "forward",
                common,
                List.of("ip saddr . ip daddr @" + ITSELF + " accept", egress, "ip daddr vmap @ingress"));
        // Traffic from a node to its own pods, such as probes, passes none of our hooks.
        addHook("input", common, List.of(egress));
    }

    private void addHook(String hook, List<String> common, List<String> rules) {
        chains.put(
                hook,
                Stream.of(List.of("type filter hook " + hook + " priority -5; policy accept;"), common, rules)
                        .flatMap(List::stream)
                        .toList());
    }

    private void restrict(
            PolicyPod pod, Direction direction, List<NetworkPolicy> selecting, SortedMap<String, String> verdicts) {
        List<NetworkPolicy> concerned = selecting.stream()
                .filter(policy -> direction.concerns(policy.getSpec()))
                .toList();
        if (concerned.isEmpty()) {
            return;
        }
        RuleBudget ofPod = new RuleBudget(RuleBudget.PER_POD);
        RuleBudget ofNamespace =
                budgets.computeIfAbsent(pod.namespace(), _ -> new RuleBudget(RuleBudget.PER_NAMESPACE));
        try {
            List<AllowedTraffic> allowances = concerned.stream()
                    .flatMap(policy -> AllowedTraffic.of(policy, direction, pod, view.pods(), ofPod).stream())
                    .distinct()
                    .toList();
            verdicts.put(pod.address(), "jump " + portChain(direction, allowances, ofNamespace));
        } catch (RuleBudget.Exceeded e) {
            verdicts.put(pod.address(), "jump " + REFUSE);
            concerned.forEach(overBudget);
        }
    }

    /** A chain that matches on the port and returns if the connection is allowed. */
    private String portChain(Direction direction, List<AllowedTraffic> allowances, RuleBudget budget) {
        String name = direction.portChain + id(allowances);
        if (!chains.containsKey(name)) {
            List<String> lines = new ArrayList<>();
            for (String protocol : PROTOCOLS) {
                List<PortSections.Section> sections = PortSections.of(protocol, allowances, budget);
                if (!sections.isEmpty()) {
                    lines.add(sections.stream()
                            .map(section ->
                                    range(section.ports()) + " : " + verdict(direction, section.peers(), budget))
                            .collect(Collectors.joining(", ", protocol + " dport vmap { ", " }")));
                }
            }
            List<Peer> everywhere = PortSections.everywhere(allowances);
            budget.charge(RuleBudget.entries(everywhere));
            lines.add(verdict(direction, everywhere, budget));
            chains.put(name, lines);
        }
        return name;
    }

    private static String range(Ports ports) {
        return ports.first() == ports.last() ? "" + ports.first() : ports.first() + "-" + ports.last();
    }

    private String verdict(Direction direction, List<Peer> peers, RuleBudget budget) {
        AddressRanges blocks = AddressRanges.of(
                view.family(),
                peers.stream()
                        .filter(Peer.Block.class::isInstance)
                        .map(Peer.Block.class::cast)
                        .toList());
        List<Peer.Pods> selectors = peers.stream()
                .filter(Peer.Pods.class::isInstance)
                .map(Peer.Pods.class::cast)
                .toList();
        if (blocks.isEverything()) {
            return "return";
        }
        return blocks.isEmpty() && selectors.isEmpty()
                ? "goto " + REFUSE
                : "goto " + peerChain(direction, blocks, selectors, budget);
    }

    /** A chain that matches on the peer's address. */
    private String peerChain(Direction direction, AddressRanges blocks, List<Peer.Pods> selectors, RuleBudget budget) {
        String name = direction.peerChain + id(List.of(blocks, selectors));
        if (!chains.containsKey(name)) {
            List<String> lines = new ArrayList<>();
            if (!selectors.isEmpty()) {
                SortedMap<String, String> addresses = addresses(selectors);
                budget.charge(addresses.size());
                sets.put(name, new ElementSet(ADDRESS, addresses));
                lines.add("ip " + direction.peerField + " @" + name + " return");
            }
            if (!blocks.isEmpty()) {
                lines.add("ip " + direction.peerField + " { " + blocks.text() + " } return");
            }
            lines.add("goto " + REFUSE);
            chains.put(name, lines);
        }
        return name;
    }

    private SortedMap<String, String> addresses(List<Peer.Pods> selectors) {
        return view.pods().stream()
                .filter(pod -> selectors.stream().anyMatch(each -> each.matches(pod, view.namespaces())))
                .collect(Collectors.toMap(PolicyPod::address, pod -> "", (one, other) -> one, TreeMap::new));
    }

    /** Returns an ID derived from the content. The ID is long enough that a user cannot find a policy with a colliding ID. */
    private static String id(List<?> meaning) {
        return Sha256.hex(meaning.toString()).substring(0, 32);
    }
}
