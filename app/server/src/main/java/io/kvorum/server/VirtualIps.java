package io.kvorum.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.Revision;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.network.virtualip.Readiness;
import io.kvorum.network.virtualip.StandbyAddresses;
import io.kvorum.network.virtualip.VirtualAddresses;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.servicelb.AddressPool;
import io.kvorum.servicelb.NodeAddresses;
import io.kvorum.servicelb.VirtualAddressesInUse;
import io.kvorum.store.Store;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Enters this server into the elections for the virtual IPs of the API and of Services. Thread-safe. */
final class VirtualIps implements AutoCloseable {
    private static final Duration NO_WAITING = Duration.ZERO;
    private static final int MAX_REPORTED = 20;

    private final ShutdownStack parts = new ShutdownStack();
    private final ServerConfig config;
    private final Store store;
    private final List<InetAddress> ofApi;
    private final Supplier<List<InetAddress>> ofServices;
    private final NodeAddresses ofNodes;
    private final VirtualAddresses.Cluster cluster;
    private final VirtualAddresses addresses;
    private volatile List<InetAddress> usable = List.of();
    private volatile @Nullable Kubelet kubelet;
    private volatile boolean isLeader;

    /** Call it when the API server is listening. */
    VirtualIps(ServerConfig config, Store store, ServerCertificates certificates, Serving serving)
            throws InterruptedException {
        this.config = config;
        this.store = store;
        KubernetesClient client = parts.started(
                "client", Server.client("virtual-ip", serving.api(), certificates.live(certificates.supervisor())));
        Informers informers = parts.started("informers", new Informers(client));
        AddressPool pool = config.listener().servicePool();
        ofApi = config.listener().virtualAddresses().stream()
                .map(InetAddress::ofLiteral)
                .toList();
        ofServices = pool.isEmpty() ? List::of : new VirtualAddressesInUse(informers, pool, this::update)::now;
        ofNodes = new NodeAddresses(informers, this::update);
        store.onLeadership(fence -> isLeader = fence != null);
        informers.start(NO_WAITING);
        cluster = new VirtualAddresses.Cluster(
                certificates.serverCaPem().strip().hashCode(),
                () -> store.status().revision().value() % Revision.RESTORE_JUMP);
        addresses = parts.started(
                "virtual IPs",
                new VirtualAddresses(
                        new VirtualAddresses.Host(
                                config.node().address(), config.runsAgent(), this::mayInherit, this::readiness),
                        cluster,
                        this::wanted,
                        new NodeWarnings(serving.events(), config.node().name()).withReason("VirtualIPConflict")));
    }

    static boolean areConfigured(ServerConfig config) {
        return config.roles().servesApi()
                && (!config.listener().virtualAddresses().isEmpty()
                        || !config.listener().servicePool().isEmpty());
    }

    void followProxyOf(Kubelet started) {
        kubelet = started;
        started.standby().add(state -> StandbyAddresses.save(config.node().address(), cluster, usable, state));
    }

    /** Returns true for each address that this server holds, and false for the others. */
    Map<String, Boolean> holdings() {
        Map<String, Boolean> holdings = new TreeMap<>();
        usable.stream()
                .limit(MAX_REPORTED)
                .forEach(address -> holdings.put(IpNetwork.of(address).addressText(), addresses.holds(address)));
        return holdings;
    }

    List<NodeProblem> problems() {
        return addresses.problems();
    }

    /** Moves the addresses to other servers, and takes none afterwards. */
    void handOver() {
        addresses.close();
    }

    /** Leaves the addresses to the standby. */
    void leave() {
        addresses.leave();
    }

    private boolean mayInherit() {
        Kubelet current = kubelet;
        return current == null
                ? !config.runsAgent()
                : current.isProxyServing() && !current.standby().isRunning();
    }

    private synchronized void update() {
        usable = ofNodes.without(
                Stream.concat(ofApi.stream(), ofServices.get().stream()).toList());
        Optional.ofNullable(kubelet).ifPresent(current -> current.standby().changed());
    }

    /** A Service's address is useless without proxy rules. */
    private List<InetAddress> wanted() {
        return proxy() == Readiness.Proxy.READY
                ? usable
                : usable.stream().filter(ofApi::contains).toList();
    }

    private Readiness readiness() {
        return new Readiness(proxy(), store.leaderlessSince().isEmpty(), isLeader);
    }

    private Readiness.Proxy proxy() {
        if (!config.runsAgent()) {
            return Readiness.Proxy.ABSENT;
        }
        Kubelet current = kubelet;
        return current != null && current.isProxyServing() ? Readiness.Proxy.READY : Readiness.Proxy.STARTING;
    }

    @Override
    public void close() {
        parts.close();
    }
}
