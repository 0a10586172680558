package io.kvorum.network.dns;

import io.kvorum.model.IpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/** Creates the parts of a DNS server that depend only on its settings, for the node's process and for its standby. Thread-safe. */
final class ResponderFactory {
    static final Duration UPSTREAM_TIMEOUT = Duration.ofSeconds(2);

    private final DnsConfig config;
    private final InstantSource clock;
    private final RandomGenerator random = new SecureRandom();
    private final Predicate<InetAddress> ourselves;
    private final Forwarder forwarder;
    private final ResolvConf resolvConf;

    ResponderFactory(DnsConfig config, InstantSource clock) {
        this.config = config;
        this.clock = clock;
        this.ourselves = Stream.concat(
                        config.serviceAddresses().stream(),
                        config.families().stream().map(DnsConfig::localAddress))
                .map(InetAddress::ofLiteral)
                .toList()::contains;
        this.resolvConf = new ResolvConf(config.resolvConf(), ourselves, clock);
        this.forwarder = forwarderTo(resolvConf::servers);
    }

    /** Returns the forwarder to the host's name servers. */
    Forwarder forwarder() {
        return forwarder;
    }

    CustomDns readCustom(SortedMap<String, String> files) {
        return new CustomDnsReader(files, ourselves, upstreams -> forwarderTo(() -> withHostServers(upstreams))).read();
    }

    private Forwarder forwarderTo(Supplier<List<InetSocketAddress>> servers) {
        return new Forwarder(config.forwards() ? servers : List::of, UPSTREAM_TIMEOUT, clock, random);
    }

    private List<InetSocketAddress> withHostServers(List<InetSocketAddress> servers) {
        return servers.stream()
                .flatMap(server ->
                        server.equals(PluginReader.HOST_SERVERS) ? resolvConf.servers().stream() : Stream.of(server))
                .toList();
    }

    Responder create(ClusterView cluster, Supplier<CustomDns> custom) {
        List<IpNetwork> ranges =
                config.ownRanges().stream().map(IpNetwork::parse).toList();
        var zone = new ClusterZone(
                cluster,
                domain(config.domain()),
                InetAddress.ofLiteral(config.serviceAddresses().getFirst()),
                address -> ranges.stream().anyMatch(range -> range.contains(IpNetwork.of(address))));
        return new Responder(zone, forwarder, custom, random);
    }

    private static Name domain(String text) {
        try {
            return Name.fromString(text, Name.root);
        } catch (TextParseException notAName) {
            throw new IllegalArgumentException("the cluster domain is not a valid DNS name: " + text, notAName);
        }
    }
}
