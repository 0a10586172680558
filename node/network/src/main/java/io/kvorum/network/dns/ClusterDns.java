package io.kvorum.network.dns;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.ActualEndpoints;
import io.kvorum.network.IpBatch;
import io.kvorum.network.kernel.NetworkDevice;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * This node's cluster DNS server. It listens on a node-local address, to which the service proxy redirects the cluster DNS address.
 * Create it before the informers start, and start it after they have synced. One owner starts and closes it.
 */
public final class ClusterDns implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDns.class);
    private static final Duration UPSTREAM_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final DnsConfig config;
    private final Forwarder forwarder;
    private final Responder responder;
    private final CustomDnsWatch custom;
    private final BackgroundTask task;
    private final Map<IpFamily, DnsServer> servers = new EnumMap<>(IpFamily.class);

    /** @param client may read the ConfigMap {@code coredns-custom}; cluster names resolve without it */
    public ClusterDns(
            Informers informers,
            ActualEndpoints endpoints,
            KubernetesClient client,
            DnsConfig config,
            InstantSource clock) {
        RandomGenerator random = new SecureRandom();
        this.config = config;
        List<IpNetwork> ranges =
                config.ownRanges().stream().map(IpNetwork::parse).toList();
        Predicate<InetAddress> own =
                address -> ranges.stream().anyMatch(range -> range.contains(IpNetwork.of(address)));
        InetAddress serviceAddress =
                InetAddress.ofLiteral(config.serviceAddresses().getFirst());
        Predicate<InetAddress> ourselves = Stream.concat(
                        config.serviceAddresses().stream(),
                        config.families().stream().map(DnsConfig::localAddress))
                .map(InetAddress::ofLiteral)
                .toList()::contains;
        this.custom = new CustomDnsWatch(
                client,
                files -> new CustomDnsReader(
                                files,
                                ourselves,
                                upstreams -> new Forwarder(() -> upstreams, UPSTREAM_TIMEOUT, clock, random))
                        .read());
        this.forwarder = new Forwarder(
                new ResolvConf(config.resolvConf(), ourselves, clock)::servers, UPSTREAM_TIMEOUT, clock, random);
        this.responder = new Responder(
                new ClusterZone(
                        new InformerClusterView(informers, endpoints), domain(config.domain()), serviceAddress, own),
                forwarder,
                custom,
                random);
        this.task = BackgroundTask.named("dns-start")
                .after(NetworkDevice.CHECK_INTERVAL)
                .backoff(Duration.ofSeconds(1), RETRY)
                .expecting(IOException.class)
                .build(this::listen);
    }

    /** Describes each part of the data of {@code coredns-custom} that the server would ignore. Sends no query. */
    public static List<String> unsupportedParts(Map<String, String> data) {
        var unused = new Forwarder(List::of, UPSTREAM_TIMEOUT, InstantSource.fixed(Instant.EPOCH), new SecureRandom());
        return new CustomDnsReader(new TreeMap<>(data), _ -> false, _ -> unused)
                .read()
                .problems();
    }

    private static Name domain(String text) {
        try {
            return Name.fromString(text, Name.root);
        } catch (TextParseException notAName) {
            throw new IllegalArgumentException("the cluster domain is not a valid DNS name: " + text, notAName);
        }
    }

    /** Starts listening. If the port is in use, retries in the background. */
    public void start() throws InterruptedException {
        custom.start();
        try {
            listen();
        } catch (IOException failure) {
            task.wake(); // The task retries and reports it.
        }
        task.start();
    }

    /** Checks the upstream name servers. Blocks, but sends a query only after a pod's query has failed. */
    public List<NodeProblem> checkUpstream() {
        return forwarder.check();
    }

    /** Restores the listen address if it was removed, in the background. */
    public void verify() {
        task.wake();
    }

    private synchronized void listen() throws IOException {
        if (task.isClosed()) {
            return;
        }
        for (IpFamily family : config.families()) {
            var address = new InetSocketAddress(DnsConfig.localAddress(family), DnsConfig.LOCAL_PORT);
            try {
                ensureAddress(family);
                if (!servers.containsKey(family)) {
                    servers.put(family, DnsServer.open(address, responder));
                    LOG.atInfo()
                            .addKeyValue("address", address)
                            .addKeyValue("service", String.join(",", config.serviceAddresses()))
                            .log("cluster DNS is listening");
                }
            } catch (IOException | EnvironmentFailed failure) {
                throw new IOException(
                        "cluster DNS failed to listen on %s: %s; check which process uses the port"
                                .formatted(address, failure.getMessage()),
                        failure);
            }
        }
    }

    /** Adds the listen address to the loopback device, because no other device is guaranteed to exist before the first pod starts. */
    private void ensureAddress(IpFamily family) {
        String address = DnsConfig.localAddress(family) + "/" + family.bits();
        if (!NetworkDevice.find("lo").orElseThrow().addresses(family).contains(address)) {
            // The options keep the kernel from selecting the address as a source.
            IpBatch.run(List.of(IpBatch.addAddress(address, "lo") + family.select(" scope host", " preferred_lft 0")));
            if (servers.containsKey(family)) {
                LOG.atWarn().addKeyValue("address", address).log("restored a part of the pod network that was removed");
            }
        }
    }

    @Override
    public void close() {
        task.cancel();
        custom.close();
        synchronized (this) {
            servers.values().forEach(DnsServer::close);
        }
    }
}
