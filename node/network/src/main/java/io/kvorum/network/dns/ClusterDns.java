package io.kvorum.network.dns;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.IpFamily;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.ActualEndpoints;
import io.kvorum.network.IpBatch;
import io.kvorum.network.StandbyState;
import io.kvorum.network.kernel.NetworkDevice;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's cluster DNS server. It listens on a node-local address, to which the service proxy redirects the cluster DNS address.
 * Create it before the informers start, and start it after they have synced. One owner starts and closes it.
 */
public final class ClusterDns implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDns.class);
    /** A node that may not read the custom names starts without them. */
    private static final Duration CUSTOM_WAIT = Duration.ofSeconds(5);

    private static final Duration RETRY = Duration.ofSeconds(5);

    private final DnsConfig config;
    private final Forwarder forwarder;
    private final InformerClusterView cluster;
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
        var factory = new ResponderFactory(config, clock);
        this.config = config;
        this.custom = new CustomDnsWatch(client, factory::readCustom);
        this.forwarder = factory.forwarder();
        this.cluster = new InformerClusterView(informers, endpoints);
        this.responder = factory.create(cluster, custom);
        this.task = BackgroundTask.named("dns-start")
                .after(NetworkDevice.CHECK_INTERVAL)
                .backoff(Duration.ofSeconds(1), RETRY)
                .expecting(IOException.class)
                .build(this::listen);
    }

    /** Describes each part of the data of {@code coredns-custom} that the server cannot apply. Sends no query. */
    public static List<String> unsupportedParts(Map<String, String> data) {
        var unused = new Forwarder(
                List::of, ResponderFactory.UPSTREAM_TIMEOUT, InstantSource.fixed(Instant.EPOCH), new SecureRandom());
        return new CustomDnsReader(new TreeMap<>(data), _ -> false, _ -> unused)
                .read()
                .problems();
    }

    /** Calls the listener, which must not block, when an answer may have changed. Call it before the informers start. */
    public void onChange(Runnable listener) {
        cluster.onChange(listener);
        custom.onChange(listener);
    }

    /** Adds everything that a {@link StandbyDns} needs to give the same answers. */
    public void save(StandbyState state) {
        StandbyDns.save(config, custom.files(), state);
        cluster.save(state);
    }

    /**
     * Starts listening. If the port is in use, retries in the background.
     *
     * @param hasStandby true if a standby answers meanwhile, so that this server first loads the custom names
     */
    public void start(boolean hasStandby) throws InterruptedException {
        custom.start(hasStandby ? CUSTOM_WAIT : Duration.ZERO);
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

    /** Reports the first part of {@code coredns-custom} that cannot be applied. */
    public List<NodeProblem> checkConfiguration() {
        return custom.get().problems().stream()
                .limit(1)
                .map(problem -> new NodeProblem(
                        ProblemKind.DNS_CONFIGURATION_UNSUPPORTED,
                        "cluster DNS cannot apply \"%s\", so the names that it covers may fail".formatted(problem)))
                .toList();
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
            DnsServer.drainAndClose(servers.values());
        }
    }
}
