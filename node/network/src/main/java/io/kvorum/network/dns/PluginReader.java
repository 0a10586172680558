package io.kvorum.network.dns;

import com.google.re2j.Pattern;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** Parses the plugins of a Corefile block that affect name resolution. Not thread-safe. */
final class PluginReader {
    private static final int PORT = 53;

    /** Stands for the host's name servers in a list of servers. */
    static final InetSocketAddress HOST_SERVERS = InetSocketAddress.createUnresolved("resolv.conf", PORT);

    /** The options of {@code forward} that only tune how its servers are asked. */
    private static final List<String> FORWARD_TUNING = List.of(
            "expire",
            "failfast_all_unhealthy_upstreams",
            "force_tcp",
            "health_check",
            "max_concurrent",
            "max_connect_attempts",
            "max_fails",
            "policy",
            "prefer_udp");

    /** Plugins that are always in effect or that change no response. */
    private static final List<String> WITHOUT_EFFECT = List.of(
            "any",
            "bufsize",
            "cache",
            "debug",
            "errors",
            "health",
            "kubernetes",
            "loadbalance",
            "log",
            "loop",
            "metadata",
            "minimal",
            "prometheus",
            "ready",
            "reload",
            "whoami");

    private final SortedMap<String, String> texts;
    private final Predicate<InetAddress> ourselves;
    private final Function<List<InetSocketAddress>, Forwarder> forwarders;

    /** Takes the same parameters as {@link CustomDnsReader}. */
    PluginReader(
            SortedMap<String, String> texts,
            Predicate<InetAddress> ourselves,
            Function<List<InetSocketAddress>, Forwarder> forwarders) {
        this.texts = texts;
        this.ourselves = ourselves;
        this.forwarders = forwarders;
    }

    /**
     * The zones of a plugin that cannot be applied are not forwarded, because another resolver could return other answers.
     *
     * @param problems receives a message for each such plugin
     */
    ServerBlock read(List<Name> zones, List<Corefile.Entry> plugins, List<String> problems) {
        List<NameRewrite> rewrites = new ArrayList<>();
        List<CustomNames> templates = new ArrayList<>();
        List<CustomNames> tables = new ArrayList<>();
        List<CustomNames> files = new ArrayList<>();
        List<ServerBlock.Forwarding> forwards = new ArrayList<>();
        for (Corefile.Entry plugin : plugins) {
            try {
                switch (plugin.name()) {
                    case "template" -> templates.add(template(plugin, zones));
                    case "hosts" -> tables.add(hosts(plugin, zones));
                    case "file" -> files.addAll(zoneFiles(plugin, zones));
                    case "rewrite" -> {
                        if (String.join(" ", plugin.arguments()).matches("(stop )?type AAAA A")) {
                            templates.add(withoutRecords(Type.AAAA, zones));
                        } else {
                            rewrites.add(rewrite(plugin, problems));
                        }
                    }
                    case "forward" -> forwards.add(forward(plugin));
                    default -> rejectUnknown(plugin);
                }
            } catch (IllegalArgumentException unusable) {
                problems.add(String.join(" ", plugin.words()) + ": " + unusable.getMessage());
                zonesOf(plugin, zones).forEach(zone -> forwards.addFirst(failing(zone)));
            }
        }
        if (!zones.contains(Name.root)) {
            if (forwards.isEmpty()
                    && plugins.stream().anyMatch(plugin -> plugin.name().equals("whoami"))) {
                files.add(withoutRecords(Type.ANY, zones));
            }
            // A server block forwards only what it says.
            forwards.add(failing(Name.root));
        }
        // CoreDNS's plugin order, regardless of the order in the file.
        List<CustomNames> added =
                Stream.of(templates, tables, files).flatMap(List::stream).toList();
        return new ServerBlock(zones, rewrites, added, ServerBlock.NO_HOSTS, forwards);
    }

    private static RecordTemplate withoutRecords(int type, List<Name> zones) {
        return new RecordTemplate(type, zones, List.of(Corefile.pattern("")), List.of(), Rcode.NOERROR, true);
    }

    ServerBlock.Forwarding failing(Name zone) {
        return new ServerBlock.Forwarding(zone, List.of(), forwarders.apply(List.of()), false);
    }

    /** Returns the zones whose answers a plugin can change. */
    private static List<Name> zonesOf(Corefile.Entry plugin, List<Name> usual) {
        List<String> words = plugin.arguments();
        if (plugin.name().equals("rewrite") && words.contains("ttl")) {
            return List.of();
        }
        Stream<String> named = switch (plugin.name()) {
            case "forward" -> words.stream().limit(1);
            case "hosts", "file" -> words.stream().skip(1);
            case "template" -> words.stream().skip(2);
            default -> Stream.empty();
        };
        try {
            List<Name> zones = named.map(CustomDnsReader::name).toList();
            return zones.isEmpty() ? usual : zones;
        } catch (IllegalArgumentException _) {
            return usual;
        }
    }

    private static boolean fallsThrough(Corefile.Entry entry) {
        if (!entry.arguments().isEmpty()) {
            throw new IllegalArgumentException("fallthrough cannot be limited to zones");
        }
        return true;
    }

    private static void rejectUnknown(Corefile.Entry plugin) {
        if (!WITHOUT_EFFECT.contains(plugin.name())) {
            throw new IllegalArgumentException(
                    "cluster DNS supports only the plugins file, hosts, template, rewrite name and forward");
        }
    }

    private static RecordTemplate template(Corefile.Entry plugin, List<Name> usualZones) {
        List<String> words = plugin.arguments();
        if (words.size() < 2 || !List.of("IN", "ANY").contains(words.getFirst())) {
            throw new IllegalArgumentException("expected a class and a type, as in: template IN A shop.example");
        }
        int type = Type.value(words.get(1));
        if (type < 0) {
            throw new IllegalArgumentException("unknown record type " + words.get(1));
        }
        List<Name> zones = words.size() == 2
                ? usualZones
                : words.subList(2, words.size()).stream()
                        .map(CustomDnsReader::name)
                        .toList();
        List<Pattern> patterns = new ArrayList<>();
        List<String> answers = new ArrayList<>();
        int code = Rcode.NOERROR;
        boolean fallsThrough = zones.contains(Name.root); // A mistake must not hide the cluster's own names.
        for (Corefile.Entry entry : plugin.block()) {
            switch (entry.name()) {
                case "match" -> entry.arguments().forEach(each -> patterns.add(Corefile.pattern(each)));
                case "answer" -> answers.addAll(entry.arguments());
                case "upstream", "authority" -> {
                    // The target of a CNAME is always resolved, and a negative response always has an SOA record.
                }
                case "rcode" -> code = Rcode.value(String.join(" ", entry.arguments()));
                case "fallthrough" -> fallsThrough = fallsThrough(entry);
                default ->
                    throw new IllegalArgumentException("only match, answer, rcode and fallthrough are supported");
            }
        }
        if (code < 0) {
            throw new IllegalArgumentException("unknown rcode");
        }
        if (patterns.isEmpty()) {
            patterns.add(Corefile.pattern(""));
        }
        return new RecordTemplate(type, zones, patterns, answers, code, fallsThrough);
    }

    private HostsTable hosts(Corefile.Entry plugin, List<Name> usualZones) {
        List<Name> zones = zonesOf(plugin, usualZones);
        long ttlSeconds = HostsTable.USUAL_TTL_SECONDS;
        boolean hasReverse = true;
        boolean fallsThrough = zones.contains(Name.root);
        List<Corefile.Entry> lines = new ArrayList<>();
        // The file of CoreDNS's pod has no names of interest.
        if (!plugin.arguments().isEmpty() && !plugin.arguments().getFirst().equals("/etc/hosts")) {
            lines.addAll(Corefile.parse(text(plugin.arguments().getFirst())));
        }
        for (Corefile.Entry entry : plugin.block()) {
            switch (entry.name()) {
                case "fallthrough" -> fallsThrough = fallsThrough(entry);
                case "ttl" -> ttlSeconds = Long.parseLong(String.join(" ", entry.arguments()));
                case "no_reverse" -> hasReverse = false;
                case "reload" -> {
                    // The ConfigMap is always reloaded when it changes.
                }
                default -> lines.add(entry);
            }
        }
        var table = new HostsTable(ttlSeconds, fallsThrough, zones, hasReverse);
        lines.forEach(line -> table.add(line.words()));
        return table;
    }

    /** Returns the ConfigMap value for a path. CoreDNS sees the values as files in {@code /etc/coredns/custom}. */
    private String text(String path) {
        String text = texts.get(path.substring(path.lastIndexOf('/') + 1));
        if (text == null) {
            throw new IllegalArgumentException("the file must be a key of the ConfigMap");
        }
        return text;
    }

    /** Parses the file once per zone, because its names may be relative to the zone. */
    private List<ZoneFile> zoneFiles(Corefile.Entry plugin, List<Name> usualZones) {
        List<String> words = plugin.arguments();
        if (words.isEmpty()) {
            throw new IllegalArgumentException("expected a file, as in: file /etc/coredns/custom/db.shop.example");
        }
        List<Name> zones = words.size() == 1
                ? usualZones
                : words.subList(1, words.size()).stream()
                        .map(CustomDnsReader::name)
                        .toList();
        boolean fallsThrough =
                options(plugin, "fallthrough").anyMatch(PluginReader::fallsThrough) || zones.contains(Name.root);
        String text = text(words.getFirst());
        return zones.stream()
                .map(zone -> ZoneFile.parse(text, zone, fallsThrough))
                .toList();
    }

    private static Stream<Corefile.Entry> options(Corefile.Entry plugin, String name) {
        return plugin.block().stream().filter(entry -> entry.name().equals(name));
    }

    private static NameRewrite rewrite(Corefile.Entry plugin, List<String> problems) {
        List<String> words = new ArrayList<>(plugin.arguments());
        plugin.block().forEach(entry -> words.addAll(entry.words()));
        NameRewrite rule = NameRewrite.parse(words);
        if (words.stream().dropWhile(word -> !word.equals("answer")).anyMatch("value"::equals)) {
            problems.add(
                    "rewrite " + String.join(" ", words) + ": the name is rewritten, but answer value has no effect");
        }
        return rule;
    }

    private ServerBlock.Forwarding forward(Corefile.Entry plugin) {
        List<String> words = plugin.arguments();
        if (words.size() < 2) {
            throw new IllegalArgumentException("expected a zone and servers, as in: forward . 192.168.1.1");
        }
        List<InetSocketAddress> servers = new ArrayList<>();
        for (String word : words.subList(1, words.size())) {
            InetSocketAddress server = word.equals("/etc/resolv.conf") ? HOST_SERVERS : server(word);
            boolean isLocal = !server.isUnresolved()
                    && (ourselves.test(server.getAddress())
                            || server.getAddress().isLoopbackAddress());
            if (isLocal && server.getPort() != PORT) {
                throw new IllegalArgumentException("cluster DNS listens only on port 53");
            }
            servers.add(isLocal ? HOST_SERVERS : server);
        }
        for (Corefile.Entry option : plugin.block()) {
            if (!option.name().equals("except") && !FORWARD_TUNING.contains(option.name())) {
                throw new IllegalArgumentException("the option " + option.name() + " is not supported");
            }
        }
        List<Name> exceptions = options(plugin, "except")
                .flatMap(entry -> entry.arguments().stream())
                .map(CustomDnsReader::name)
                .toList();
        return new ServerBlock.Forwarding(
                CustomDnsReader.name(words.getFirst()),
                exceptions,
                servers.stream().allMatch(HOST_SERVERS::equals) ? null : forwarders.apply(servers),
                options(plugin, "force_tcp").findAny().isPresent());
    }

    /** Parses {@code 192.168.1.1}, {@code 192.168.1.1:5353}, {@code fd00::1} and {@code [fd00::1]:5353}. */
    private static InetSocketAddress server(String text) {
        String rest = text.startsWith("dns://") ? text.substring("dns://".length()) : text;
        if (rest.contains("://")) {
            throw new IllegalArgumentException("only plain DNS upstreams are supported, not " + text);
        }
        int colon = rest.lastIndexOf(':');
        boolean hasPort = colon >= 0 && (rest.charAt(colon - 1) == ']' || rest.indexOf(':') == colon);
        String address = hasPort ? rest.substring(0, colon) : rest;
        int port = hasPort ? Integer.parseInt(rest.substring(colon + 1)) : PORT;
        return new InetSocketAddress(InetAddress.ofLiteral(address.replaceAll("[\\[\\]]", "")), port);
    }
}
