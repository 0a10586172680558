package io.kvorum.network.dns;

import io.kvorum.model.IpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.xbill.DNS.Name;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.TextParseException;

/**
 * Parses the ConfigMap {@code coredns-custom} as K3s's CoreDNS imports it: {@code *.override} applies to all names, and each block in
 * {@code *.server} to its zones. {@code NodeHosts} has the format of /etc/hosts. Single use.
 */
final class CustomDnsReader {
    /** The key in K3s's {@code coredns} ConfigMap. */
    static final String NODE_HOSTS = "NodeHosts";

    private static final int PORT = 53;
    private static final long NODE_HOSTS_TTL_SECONDS = 60;

    private final SortedMap<String, String> files;
    private final PluginReader plugins;
    private final List<String> problems = new ArrayList<>();

    /**
     * @param files the ConfigMap's data, and {@link #NODE_HOSTS}
     * @param ourselves the addresses of this server
     * @param forwarders creates a forwarder for a list of servers
     */
    CustomDnsReader(
            SortedMap<String, String> files,
            Predicate<InetAddress> ourselves,
            Function<List<InetSocketAddress>, Forwarder> forwarders) {
        this.files = files;
        this.plugins = new PluginReader(files, ourselves, forwarders);
    }

    /** Parses the supported entries; the result lists the others as problems. */
    CustomDns read() {
        List<Corefile.Entry> overrides = new ArrayList<>();
        List<ServerBlock> servers = new ArrayList<>();
        for (Map.Entry<String, String> file : files.entrySet()) {
            if (file.getKey().endsWith(".override")) {
                entries(file).ifPresentOrElse(overrides::addAll, () -> servers.add(failing(Name.root)));
            } else if (file.getKey().endsWith(".server")) {
                entries(file)
                        .ifPresentOrElse(
                                blocks -> blocks.forEach(block -> read(block).ifPresent(servers::add)),
                                () -> zonesIn(file.getValue()).forEach(zone -> servers.add(failing(zone))));
            }
        }
        ServerBlock forAll = plugins.read(List.of(Name.root), overrides, problems);
        return new CustomDns(forAll.withHosts(nodeHosts()), servers, problems);
    }

    private HostsTable nodeHosts() {
        var table = new HostsTable(NODE_HOSTS_TTL_SECONDS, true);
        files.getOrDefault(NODE_HOSTS, "")
                .lines()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .forEach(line -> {
                    try {
                        table.add(List.of(line.split("\\s+")));
                    } catch (IllegalArgumentException unusable) {
                        problems.add(NODE_HOSTS + ", " + line + ": " + unusable.getMessage());
                    }
                });
        return table;
    }

    private ServerBlock failing(Name zone) {
        return new ServerBlock(
                List.of(zone), List.of(), List.of(), ServerBlock.NO_HOSTS, List.of(plugins.failing(zone)));
    }

    /** Finds the zones of a malformed file in the unindented lines that open a block. */
    private static Stream<Name> zonesIn(String text) {
        return text.lines()
                .filter(line -> line.matches("[\\w.].*\\{\\s*"))
                .flatMap(line -> Stream.of(line.split("[\\s,{]+")))
                .flatMap(word -> {
                    try {
                        return Stream.of(zone(word));
                    } catch (IllegalArgumentException _) {
                        return Stream.empty();
                    }
                });
    }

    private Optional<List<Corefile.Entry>> entries(Map.Entry<String, String> file) {
        try {
            return Optional.of(Corefile.parse(file.getValue()));
        } catch (Corefile.Malformed malformed) {
            problems.add(file.getKey() + ", " + malformed.getMessage());
            return Optional.empty();
        }
    }

    private Optional<ServerBlock> read(Corefile.Entry server) {
        try {
            List<Name> zones = new ArrayList<>();
            for (String word : server.words()) {
                for (String zone : word.split(",")) {
                    zones.add(zone(zone));
                }
            }
            return Optional.of(plugins.read(zones, server.block(), problems));
        } catch (IllegalArgumentException unusable) {
            problems.add(server.name() + ": " + unusable.getMessage());
            return Optional.empty();
        }
    }

    /** Parses {@code dns://shop.example:53} and shorter forms. */
    private static Name zone(String text) {
        String rest = text.startsWith("dns://") ? text.substring("dns://".length()) : text;
        int colon = rest.lastIndexOf(':');
        if (colon >= 0 && !rest.substring(colon + 1).equals(Integer.toString(PORT))) {
            throw new IllegalArgumentException("cluster DNS supports only port 53");
        }
        return name(colon < 0 ? rest : rest.substring(0, colon));
    }

    /** @throws IllegalArgumentException if it is not a valid name */
    static Name name(String text) {
        if (text.contains("/")) {
            return reverseZone(text);
        }
        try {
            return Name.fromString(text, Name.root);
        } catch (TextParseException notAName) {
            throw new IllegalArgumentException("\"" + text + "\" is not a valid DNS name", notAName);
        }
    }

    private static Name reverseZone(String cidr) {
        IpNetwork network = IpNetwork.parse(cidr);
        int bitsPerLabel = network.family().select(8, 4);
        if (network.prefix() % bitsPerLabel != 0) {
            throw new IllegalArgumentException(
                    "the prefix length of %s must be a multiple of %d".formatted(cidr, bitsPerLabel));
        }
        return new Name(
                ReverseMap.fromAddress(InetAddress.ofLiteral(network.addressText())),
                (network.family().bits() - network.prefix()) / bitsPerLabel);
    }
}
