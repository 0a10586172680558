package io.kvorum.network.proxy;

import io.kvorum.model.IpFamily;
import io.kvorum.model.UrlHost;
import io.kvorum.network.NftTables;
import io.kvorum.network.dns.DnsConfig;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The chains that a standby adds to the Service table of one IP family. The next process of any release replaces that table, and with it
 * these chains. Each method runs one transaction. Stateless.
 */
public record StandbyRules(IpFamily family) {
    private static final String QUERIES = "standby-dns-queries";
    private static final String RESPONSES = "standby-dns-responses";
    private static final String API = "standby-api";
    private static final String INPUT = "standby-input";

    /** The hook of each chain. Those for DNS surround the chains of {@link DnsRedirect}. */
    private static final SortedMap<String, String> HOOKS = new TreeMap<>(Map.of(
            QUERIES,
            "filter hook input priority 251",
            RESPONSES,
            "filter hook output priority -251",
            API + "-prerouting",
            "nat hook prerouting priority -102",
            API + "-output",
            "nat hook output priority -102",
            INPUT,
            "filter hook input priority -20"));

    /** Marks the TCP connections of the standby's DNS server, so that a connection stays with the server that accepted it. */
    private static final String CONNECTION_MARK = "0x2000";

    /** Creates the chains, and sends new DNS queries to the standby if it has a DNS server. */
    public void create(boolean hasDns) {
        String server = DnsConfig.localAddress(family);
        String script = addChains() + chain(QUERIES, List.of()) + chain(RESPONSES, List.of());
        if (hasDns) {
            script += chain(
                    QUERIES,
                    List.of(
                            "%s udp dport set %d".formatted(toServer("udp"), DnsConfig.STANDBY_PORT),
                            "%s tcp flags syn / syn,ack ct mark set ct mark or %s"
                                    .formatted(toServer("tcp"), CONNECTION_MARK),
                            markedConnections()));
            script += chain(
                    RESPONSES,
                    Stream.of("tcp", "udp")
                            .map(protocol -> "ip saddr %1$s %2$s sport %3$d %2$s sport set %4$d"
                                    .formatted(server, protocol, DnsConfig.STANDBY_PORT, DnsConfig.LOCAL_PORT))
                            .toList());
        }
        NftTables.load(family, script);
    }

    private String toServer(String protocol) {
        return "ip daddr %s %s dport %d".formatted(DnsConfig.localAddress(family), protocol, DnsConfig.LOCAL_PORT);
    }

    private String markedConnections() {
        return "%s ct mark and %s != 0 tcp dport set %d"
                .formatted(toServer("tcp"), CONNECTION_MARK, DnsConfig.STANDBY_PORT);
    }

    /**
     * Forwards new API connections to the other servers, and refuses the probes of other nodes, which then avoid this node's API server.
     *
     * @param routes with only the servers that respond
     * @param isHung true to reset the open connections to this node's API server
     */
    public void routeApi(ApiRoutes routes, int kubeletPort, boolean isHung) {
        List<String> forwarding = forwarding(routes, listeners(routes));
        List<String> refusals = new ArrayList<>();
        if (!routes.ownPorts().isEmpty() && !routes.otherServers().isEmpty()) {
            refusals.add("ip dscp %d tcp dport %d reject with tcp reset".formatted(NodeProber.DSCP, kubeletPort));
            if (isHung) {
                routes.ownPorts().forEach(port -> refusals.add("tcp dport %d reject with tcp reset".formatted(port)));
            }
        }
        NftTables.load(
                family,
                chain(API + "-prerouting", forwarding) + chain(API + "-output", forwarding) + chain(INPUT, refusals));
    }

    /** Returns the script that forwards new API connections, also those to this node's own address, until {@link #routeApi} replaces it. */
    public String afterCrash(ApiRoutes routes) {
        Stream<String> own = routes.ownPorts().stream().map(port -> "fib daddr type local tcp dport " + port);
        return NftTables.inFamily(
                family,
                addChains()
                        + chain(API + "-prerouting", forwarding(routes, Stream.concat(listeners(routes), own)))
                        + chain(API + "-output", forwarding(routes, listeners(routes))));
    }

    private Stream<String> listeners(ApiRoutes routes) {
        return inFamily(routes.listeners()).stream()
                .map(each -> "ip daddr %s tcp dport %d".formatted(each.getHostString(), each.getPort()));
    }

    private List<String> forwarding(ApiRoutes routes, Stream<String> matches) {
        List<InetSocketAddress> servers = inFamily(routes.otherServers());
        List<String> rules = new ArrayList<>();
        for (String match : matches.toList()) {
            for (int i = 0; i < servers.size(); i++) {
                int left = servers.size() - i;
                rules.add("%s %s%s dnat to %s:%d"
                        .formatted(
                                match,
                                left == 1 ? "" : "numgen random mod %d == 0 ".formatted(left),
                                NftTableBuilder.MARK,
                                UrlHost.of(servers.get(i).getHostString()),
                                servers.get(i).getPort()));
            }
        }
        return rules;
    }

    private List<InetSocketAddress> inFamily(List<InetSocketAddress> all) {
        return all.stream()
                .filter(each -> family.includes(each.getHostString()))
                .toList();
    }

    /** Returns new traffic to the node's process. The standby's open DNS connections and its responses continue. */
    public void release(boolean hasDns) {
        NftTables.load(
                family,
                chain(QUERIES, hasDns ? List.of(markedConnections()) : List.of())
                        + chain(API + "-prerouting", List.of())
                        + chain(API + "-output", List.of())
                        + chain(INPUT, List.of()));
    }

    /** Removes the chains, if there are any. */
    public void remove() {
        if (ServiceProxy.hasRules(family)) {
            NftTables.load(
                    family,
                    addChains()
                            + HOOKS.keySet().stream()
                                    .map(name -> chain(name, List.of()) + command("delete chain", name))
                                    .collect(Collectors.joining()));
        }
    }

    /** Returns false if the table was replaced or removed. */
    public boolean exist() {
        return NftTables.hasChain(family, NftScript.TABLE, INPUT);
    }

    private static String addChains() {
        return HOOKS.entrySet().stream()
                .map(hook -> command(
                        "add chain", "%s { type %s; policy accept; }".formatted(hook.getKey(), hook.getValue())))
                .collect(Collectors.joining());
    }

    private static String chain(String name, List<String> rules) {
        return command("flush chain", name)
                + rules.stream()
                        .map(rule -> command("add rule", name + " " + rule))
                        .collect(Collectors.joining());
    }

    private static String command(String verb, String arguments) {
        return verb + " ip " + NftScript.TABLE + " " + arguments + "\n";
    }
}
