package io.kvorum.etcdserver;

import io.grpc.ServerServiceDefinition;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.etcdserver.backend.LeaderMonitor;
import io.kvorum.etcdserver.monitoring.CallMetrics;
import io.kvorum.etcdserver.monitoring.HttpEndpoints;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.service.StoreKvService;
import io.kvorum.etcdserver.transport.ClientListener;
import io.kvorum.etcdserver.transport.LazyStartProxy;
import io.kvorum.etcdserver.watch.WatchMetrics;
import io.kvorum.etcdserver.watch.WatchService;
import io.kvorum.raft.MemberId;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.store.Store;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the etcd API on a non-etcd datastore, so that etcd's tools can read keys and save snapshots. It listens from startup, but
 * starts the server only for the first client. Start it once; close it before the store.
 */
public final class EtcdShim implements AutoCloseable {
    /** The timeout for a client's first byte. All etcd clients send data immediately after connecting. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final EtcdServerConfig config;
    private final Source source;
    private final Supplier<Optional<String>> changeOver;
    private final List<LazyStartProxy> ports = new ArrayList<>();
    private @Nullable ClientListener api;
    private boolean isClosed;

    /**
     * The datastore to serve.
     *
     * @param self the ID of the only member
     * @param sizeBytes its size on disk
     * @param content its current content
     */
    public record Source(
            Store store, MemberId self, LongSupplier sizeBytes, Supplier<PointInTimeContent> content, Quota quota) {}

    /**
     * The storage quota.
     *
     * @param bytes 0 for no limit
     * @param isAlarmOn whether the quota was reached, which blocks writes until {@code endAlarm}
     */
    public record Quota(long bytes, BooleanSupplier isAlarmOn, Runnable endAlarm) {}

    /**
     * @param changeOver starts the migration to embedded etcd for clients that need embedded etcd, or returns why the migration is
     *     impossible
     */
    public EtcdShim(EtcdServerConfig config, Source source, Supplier<Optional<String>> changeOver) {
        this.config = config;
        this.source = source;
        this.changeOver = changeOver;
    }

    /** @throws java.io.UncheckedIOException if an address cannot be bound; nothing is left open */
    public void start() {
        try {
            for (InetSocketAddress address : config.listen()) {
                ports.add(LazyStartProxy.open(
                        address, TIMEOUT, () -> api().addresses().getFirst()));
            }
            for (InetSocketAddress address : config.healthListen()) {
                ports.add(LazyStartProxy.open(
                        address, TIMEOUT, () -> api().healthAddresses().getFirst()));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private synchronized ClientListener api() {
        ClientListener running = api;
        if (isClosed) {
            throw new IllegalStateException("the etcd API is closed");
        }
        if (running == null) {
            running = started();
            api = running;
        }
        return running;
    }

    private ClientListener started() {
        var store = new SingleMemberBackend(source, config.names());
        var leader = new LeaderMonitor(store::leadership, config.leaderLookEvery(), EtcdServer.CHECKS_WITHOUT_LEADER);
        var calls = new CallMetrics();
        var watches = new WatchMetrics();
        var headers = new ResponseHeaders(store, config.clusterId());
        EtcdServerConfig behind = config.listeningOn(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        var port = new ClientListener(
                behind, HttpEndpoints.of(store, calls, leader, watches, config.version()), calls, leader);
        List<ServerServiceDefinition> services =
                new ArrayList<>(new SingleMemberServices(store, headers, config.version()).all());
        services.add(new StoreKvService(source.store(), headers).bindService());
        services.add(new WatchService(store, headers, RequestAuthorizer.open(), behind, watches).bindService());
        port.start(services, new MigrationTrigger(changeOver));
        return port;
    }

    /** Returns the bound client addresses, with ephemeral ports resolved. */
    List<InetSocketAddress> addresses() {
        return ports.stream().map(LazyStartProxy::address).toList();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        ports.forEach(LazyStartProxy::close);
        if (api != null) {
            api.close();
        }
    }
}
