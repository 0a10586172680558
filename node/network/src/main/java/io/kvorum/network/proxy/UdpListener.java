package io.kvorum.network.proxy;

import io.kvorum.model.IpNetwork;
import io.kvorum.network.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An address and port on which the rules translate UDP packets. Conntrack keeps the result for a flow's first packet, also if there was
 * no rule yet, for as long as the sender continues.
 *
 * @param address empty for all addresses of the node
 */
record UdpListener(String address, int port) {
    /** The address and port that a flow leads to. */
    record Target(String address, int port) {}

    /** Returns the valid targets of each listener. */
    static Map<UdpListener, Set<Target>> targets(
            List<ServicePortRules> rules, List<HostPort> hostPorts, ProxyConfig config) {
        Map<UdpListener, Set<Target>> targets = new HashMap<>();
        for (ServicePortRules rule : rules) {
            if (rule.protocol().equals("udp")) {
                Set<Target> backends = rule.backends().stream()
                        .map(backend -> new Target(IpNetwork.canonical(backend.address()), backend.port()))
                        .collect(Collectors.toSet());
                rule.addresses().forEach(address -> add(targets, address, rule.port(), backends));
                rule.outside().nodePort().ifPresent(port -> add(targets, "", port, backends));
                if (rule.outside().balancerAddresses().stream().anyMatch(config::isOwn)) {
                    add(targets, "", rule.port(), backends);
                }
            }
        }
        hostPorts.stream()
                .filter(port -> port.protocol().equals("udp"))
                .forEach(port -> add(
                        targets,
                        port.hostAddress().orElse(""),
                        port.port(),
                        Set.of(new Target(port.podAddress(), port.podPort()))));
        return targets;
    }

    /** Shares the set among a Service's addresses, of which there is one per node. */
    private static void add(Map<UdpListener, Set<Target>> targets, String address, int port, Set<Target> more) {
        targets.merge(
                new UdpListener(IpNetwork.canonical(address), port),
                more,
                (first, second) ->
                        Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet()));
    }
}
