package io.kvorum.network.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A UDP flow from a Service address to a backend, or to none. Conntrack keeps either result until the entry is deleted. {@code address}
 * is empty for a node port.
 */
record UdpFlow(String address, int port, String backend) implements Comparable<UdpFlow> {
    static SortedSet<UdpFlow> of(List<ServicePortRules> rules) {
        SortedSet<UdpFlow> flows = new TreeSet<>();
        for (ServicePortRules rule : rules) {
            if (rule.protocol().equals("udp")) {
                for (String address : rule.addresses()) {
                    List<String> backends = backends(rule);
                    backends.forEach(backend -> flows.add(new UdpFlow(address, rule.port(), backend)));
                    if (backends.isEmpty()) {
                        flows.add(new UdpFlow(address, rule.port(), address));
                    }
                }
                rule.outside()
                        .nodePort()
                        .ifPresent(
                                port -> backends(rule).forEach(backend -> flows.add(new UdpFlow("", port, backend))));
            }
        }
        return flows;
    }

    private static List<String> backends(ServicePortRules rule) {
        return rule.backends().stream().map(Backend::address).distinct().toList();
    }

    /** The command that deletes the flow's conntrack entries. */
    List<String> forget() {
        List<String> words = new ArrayList<>(List.of("conntrack", "-D", "-p", "udp"));
        if (!address.isEmpty()) {
            words.addAll(List.of("--orig-dst", address));
        }
        words.addAll(List.of("--orig-port-dst", Integer.toString(port), "--reply-src", backend));
        return words;
    }

    @Override
    public int compareTo(UdpFlow other) {
        return java.util.Comparator.comparing(UdpFlow::address)
                .thenComparingInt(UdpFlow::port)
                .thenComparing(UdpFlow::backend)
                .compare(this, other);
    }
}
