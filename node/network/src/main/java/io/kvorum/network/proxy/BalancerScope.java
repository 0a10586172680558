package io.kvorum.network.proxy;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.regex.BoundedRegex;
import io.kvorum.network.RuleValues;
import io.kvorum.network.dns.DnsConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses on which this node serves load balancer ports, from the annotations of its Node.
 *
 * @param networks an address must be in one of these
 * @param boundPorts nft elements with the address, protocol and port of each socket that a host process has bound
 */
record BalancerScope(List<IpNetwork> networks, List<String> boundPorts) {
    static final BalancerScope ALL =
            new BalancerScope(List.of(IpNetwork.parse("0.0.0.0/0"), IpNetwork.parse("::/0")), List.of());
    static final BalancerScope NONE = new BalancerScope(List.of(), List.of());

    private static final String ADDRESSES = "kvorum.io/servicelb-addresses";
    private static final String BOUND_PORTS = "kvorum.io/bound-ports";
    private static final Pattern BOUND = BoundedRegex.compile("(TCP|UDP)/\\[?([0-9a-f.:]+)]?:(\\d{1,5})");

    BalancerScope {
        networks = List.copyOf(networks);
        boundPorts = List.copyOf(boundPorts);
    }

    /** Reads the scope from a Node's annotations. If the Node is unknown or an entry is unreadable, no address is allowed. */
    static BalancerScope of(@Nullable Node node) {
        if (node == null) {
            return NONE;
        }
        Map<String, String> annotations =
                Objects.requireNonNullElse(node.getMetadata().getAnnotations(), Map.of());
        List<IpNetwork> networks = Stream.of(
                        annotations.getOrDefault(ADDRESSES, "0.0.0.0/0,::/0").split(","))
                .map(String::strip)
                .flatMap(text -> IpNetwork.cidr(text).or(() -> IpNetwork.address(text)).stream())
                .map(network -> network.subnet(0, network.prefix()))
                .toList();
        List<String> bound = Stream.of(annotations.getOrDefault(BOUND_PORTS, "").split(","))
                .map(BOUND::matcher)
                .filter(Matcher::matches)
                .filter(entry -> RuleValues.isPort(Integer.parseInt(entry.group(3))))
                .flatMap(entry -> IpNetwork.address(entry.group(2))
                        .map(IpNetwork::addressText)
                        .map(address -> "%s . %s . %d"
                                .formatted(
                                        address,
                                        entry.group(1).toLowerCase(Locale.ROOT),
                                        Integer.parseInt(entry.group(3))))
                        .stream())
                .distinct()
                .toList();
        return new BalancerScope(networks, bound);
    }

    boolean allows(String address) {
        return IpNetwork.address(address)
                .filter(parsed -> networks.stream().anyMatch(network -> network.contains(parsed)))
                .isPresent();
    }

    /** Returns the chain that sends packets for the node's own addresses to a verdict map of protocols and ports. */
    List<String> chain(IpFamily family, String map) {
        List<String> rules = new ArrayList<>();
        rules.add("ip daddr %s return"
                .formatted(family.select("169.254.0.0/16", DnsConfig.localAddress(family)))); // cluster DNS
        List<String> bound = family.filter(boundPorts);
        if (!bound.isEmpty()) {
            rules.add("ip daddr . meta l4proto . th dport { " + String.join(", ", bound) + " } return");
        }
        networks.stream()
                .filter(network -> network.family() == family)
                .forEach(network -> rules.add("ip daddr %s meta l4proto . th dport vmap @%s".formatted(network, map)));
        return rules;
    }
}
