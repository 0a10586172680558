package io.kvorum.etcdserver;

import io.grpc.BindableService;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.etcdserver.backend.EmbeddedBackend;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.etcdserver.backend.LeaderMonitor;
import io.kvorum.etcdserver.monitoring.CallMetrics;
import io.kvorum.etcdserver.monitoring.HttpEndpoints;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.service.AuthService;
import io.kvorum.etcdserver.service.ClusterService;
import io.kvorum.etcdserver.service.ElectionService;
import io.kvorum.etcdserver.service.KvService;
import io.kvorum.etcdserver.service.LeaseService;
import io.kvorum.etcdserver.service.LockService;
import io.kvorum.etcdserver.service.MaintenanceService;
import io.kvorum.etcdserver.transport.ClientListener;
import io.kvorum.etcdserver.watch.WatchMetrics;
import io.kvorum.etcdserver.watch.WatchService;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.store.StoreException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** etcd's API on the embedded store. Start it once; close it before the store. */
public final class EtcdServer implements AutoCloseable {
    private static final Duration RETRY = Duration.ofMillis(200);
    /** Three election timeouts, as in etcd. */
    static final int CHECKS_WITHOUT_LEADER = 3;

    private final EtcdServerConfig config;
    private final EmbeddedStore store;
    private final RandomGenerator random;
    private final HttpEndpoints pages;
    private final WatchMetrics watches = new WatchMetrics();
    private final ClientListener port;
    private final BackgroundTask publishTask = BackgroundTask.named("etcd-member-publish")
            .untilSuccess()
            .backoff(RETRY, RETRY)
            .expecting(StoreException.class)
            .uninterruptible()
            .build(this::describeSelf);

    public EtcdServer(EtcdServerConfig config, EmbeddedStore store, RandomGenerator random) {
        this.config = config;
        this.store = store;
        this.random = random;
        var leader = new LeaderMonitor(store::leadership, config.leaderLookEvery(), CHECKS_WITHOUT_LEADER);
        var calls = new CallMetrics();
        this.pages = HttpEndpoints.of(new EmbeddedBackend(store), calls, leader, watches, config.version());
        this.port = new ClientListener(config, pages, calls, leader);
    }

    /** @throws java.io.UncheckedIOException if an address cannot be bound */
    public void start() {
        var served = new EmbeddedBackend(store);
        ResponseHeaders headers = new ResponseHeaders(served, config.clusterId());
        RequestAuthorizer gate =
                new RequestAuthorizer(store.accounts()::state, store.accounts()::userOf, store.leases()::keysOf);
        port.start(
                Stream.of(
                                new KvService(store, headers, gate),
                                new WatchService(served, headers, gate, config, watches),
                                new LeaseService(store, headers, gate, random),
                                new ClusterService(store, headers, gate, random),
                                new MaintenanceService(store, headers, gate, config.version()),
                                new AuthService(store, headers, gate),
                                new LockService(store, headers, gate, random),
                                new ElectionService(store, headers, gate, random))
                        .map(BindableService::bindService)
                        .toList(),
                null);
        publishTask.start();
    }

    /** Publishes this member's attributes, which needs a leader. */
    private void describeSelf() {
        EtcdServerConfig.Names names = config.names();
        store.members().describeSelf(names.member(), names.peerUrls(), names.clientUrls());
    }

    /** Returns the bound client addresses, with ephemeral ports resolved. */
    public List<InetSocketAddress> addresses() {
        return port.addresses();
    }

    String metrics() {
        return pages.page("GET", "/metrics", "").text();
    }

    /** Returns the bound addresses for health and metrics. */
    public List<InetSocketAddress> healthAddresses() {
        return port.healthAddresses();
    }

    /** Aborts running calls; clients retry on another member. */
    @Override
    public void close() {
        publishTask.cancel();
        port.close();
    }
}
