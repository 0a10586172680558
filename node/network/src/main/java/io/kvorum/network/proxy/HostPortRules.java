package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.UrlHost;
import io.kvorum.network.HostPort;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rules that keep host ports open after a firewall reload has removed those of the portmap plugin, which runs only once per sandbox.
 * They follow the plugin's rules, and so match nothing while those exist. Pure.
 */
final class HostPortRules {
    private static final String JUMP = "fib daddr type local jump host-ports";

    private HostPortRules() {}

    /** Returns no chain if there is no host port. */
    static SortedMap<String, List<String>> chains(List<HostPort> ports, ControlPlaneAccess controlPlane) {
        List<String> rules = ports.stream()
                .filter(port -> !controlPlane.hasPort(port.protocol(), port.port()))
                .flatMap(HostPortRules::rules)
                .toList();
        SortedMap<String, List<String>> chains = new TreeMap<>();
        if (!rules.isEmpty()) {
            chains.put(
                    "host-ports",
                    NftTableBuilder.routable(IpFamily.of(ports.getFirst().podAddress()), rules));
            for (String hook : List.of("prerouting", "output")) {
                chains.put(
                        "host-ports-" + hook, List.of("type nat hook " + hook + " priority -99; policy accept;", JUMP));
            }
        }
        return chains;
    }

    /** Connections from the pod itself and from loopback are masqueraded, so that the responses return through the node. */
    private static Stream<String> rules(HostPort port) {
        String match =
                port.hostAddress().map(address -> "ip daddr " + address + " ").orElse("") + port.protocol() + " dport "
                        + port.port();
        return Stream.of(
                match + " ip saddr " + IpFamily.of(port.podAddress()).loopbackCidr() + " " + NftTableBuilder.MARK,
                match + " ip saddr " + port.podAddress() + " " + NftTableBuilder.MARK,
                match + " dnat to " + UrlHost.of(port.podAddress()) + ":" + port.podPort());
    }
}
