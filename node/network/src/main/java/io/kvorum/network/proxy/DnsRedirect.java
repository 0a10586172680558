package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.UrlHost;
import io.kvorum.network.RuleValues;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rules that send DNS queries to this node's server. Queries go to port 53 of the server's address, and get its real port only after
 * conntrack and all filters have seen them. Network policies of any CNI plugin therefore match port 53, while the host's port 53 stays
 * free. Immutable.
 *
 * @param serviceAddresses the cluster IPs whose UDP and TCP port 53 is redirected
 */
public record DnsRedirect(List<String> serviceAddresses, String localAddress, int localPort) {
    private static final int PORT = 53;
    private static final List<String> PROTOCOLS = List.of("tcp", "udp");

    public DnsRedirect {
        serviceAddresses = IpFamily.of(localAddress).filter(RuleValues.addresses(serviceAddresses));
    }

    /** Returns true if another process, such as NodeLocal DNSCache, has bound port 53 of the server's address. */
    boolean isAddressShared(BalancerScope scope) {
        return scope.boundPorts().contains(listener(localAddress, "udp"));
    }

    /**
     * Returns the entries for the address map. The entry for the server's own address keeps a hostPort from taking its queries.
     *
     * @param servesDirectQueries true to include queries that clients send to the server's address
     */
    SortedMap<String, String> verdicts(boolean servesDirectQueries) {
        SortedMap<String, String> verdicts = new TreeMap<>();
        for (String protocol : PROTOCOLS) {
            serviceAddresses.forEach(address -> verdicts.put(listener(address, protocol), "goto dns-" + protocol));
            // All responses leave from port 53, so a client of the real port needs a translation too.
            verdicts.put(localAddress + " . " + protocol + " . " + localPort, "goto dns-" + protocol);
            if (servesDirectQueries) {
                verdicts.put(listener(localAddress, protocol), "goto dns-" + protocol);
            }
        }
        return verdicts;
    }

    SortedMap<String, List<String>> chains(boolean servesDirectQueries) {
        SortedMap<String, List<String>> chains = new TreeMap<>();
        List<String> queries = new ArrayList<>(List.of("type filter hook input priority 250; policy accept;"));
        // Before conntrack, but after the raw table, in which NodeLocal DNSCache disables conntrack for port 53.
        List<String> responses = new ArrayList<>(List.of("type filter hook output priority -250; policy accept;"));
        String condition = servesDirectQueries ? "" : "ct status dnat ";
        for (String protocol : PROTOCOLS) {
            chains.put(
                    "dns-" + protocol,
                    List.of("meta l4proto %s dnat to %s:%d".formatted(protocol, UrlHost.of(localAddress), PORT)));
            queries.add(condition
                    + "ip daddr %1$s %2$s dport %3$d %2$s dport set %4$d"
                            .formatted(localAddress, protocol, PORT, localPort));
            responses.add("ip saddr %1$s %2$s sport %3$d %2$s sport set %4$d"
                    .formatted(localAddress, protocol, localPort, PORT));
        }
        chains.put("dns-queries", queries);
        chains.put("dns-responses", responses);
        return chains;
    }

    private static String listener(String address, String protocol) {
        return address + " . " + protocol + " . " + PORT;
    }
}
