package io.kvorum.testcluster;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.ApiServerConfig;
import io.kvorum.apiserver.ApiServerParts;
import io.kvorum.apiserver.admission.AdmissionSettings;
import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.apiserver.admission.podsecurity.PodSecuritySettings;
import io.kvorum.apiserver.audit.Audit;
import io.kvorum.apiserver.audit.AuditArguments;
import io.kvorum.apiserver.authn.AnonymousAccess;
import io.kvorum.apiserver.authn.AuthenticationConfig;
import io.kvorum.apiserver.bootstrap.ClusterIdentity;
import io.kvorum.apiserver.discovery.VersionInfo;
import io.kvorum.apiserver.proxy.Egress;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.inmemory.InMemoryStore;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.Version;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.kvorum.pki.token.ServiceAccountTokens;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.testcluster.request.RequestFilter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One control plane in memory, and the composition root of its parts. Thread-safe after {@link #start}. */
final class TestCluster implements AutoCloseable {
    private static final String ISSUER = "https://kubernetes.default.svc.cluster.local";

    private final ShutdownStack parts;
    private final TestClock clock = new TestClock();
    private final RequestFilter filter = new RequestFilter();
    private final SecureRandom random = new SecureRandom();
    private final InMemoryStore store;
    private final Registry registry;
    private final ApiServer server;
    private final int port;
    private final Reconcilers reconcilers;
    private final AdminApi api;

    /** Returns when the API accepts requests. If the start fails, nothing is left running. */
    static TestCluster start(Supplier<Credentials> credentials, int nodes, Optional<Path> snapshot)
            throws InterruptedException {
        var parts = new ShutdownStack();
        try {
            return new TestCluster(parts, credentials, nodes, snapshot);
        } catch (InterruptedException | RuntimeException | Error e) {
            parts.close();
            throw e;
        }
    }

    private TestCluster(
            ShutdownStack parts, Supplier<Credentials> sharedCredentials, int nodes, Optional<Path> snapshot)
            throws InterruptedException {
        this.parts = parts;
        var listener = parts.started("HTTPS listener", new BackgroundListener(sharedCredentials, filter));
        this.store =
                parts.started("store", new InMemoryStore(Runtime.getRuntime().maxMemory() / 2, clock));
        snapshot.ifPresent(file -> SnapshotLoader.load(file, store));
        this.registry = parts.started(
                "registry",
                new Registry(
                        store, new ServedKinds(BuiltInKinds.load()), clock, random, RegistryConfiguration.STANDARD));
        registry.start();
        initialObjects().createNamespace("default");
        initialObjects().createNodes(nodes);
        Credentials credentials = sharedCredentials.get();
        this.port = listener.port();
        this.server = parts.started("API server", apiServer(credentials));
        server.start();
        if (!server.awaitBootstrap(ClusterReader.COMPONENT_TIMEOUT) || !ClusterReader.poll(server::isReady)) {
            throw new IllegalStateException("the API server did not become ready");
        }
        listener.awaitStart();
        filter.forwardTo(server);
        this.api = new AdminApi(server, credentials.components());
        this.reconcilers = parts.started("controllers", new Reconcilers(server, credentials, clock));
    }

    private ApiServer apiServer(Credentials credentials) {
        var metrics = new PrometheusRegistry();
        var authentication = new AuthenticationConfig(
                Trust.in(credentials.ca().chain()),
                new AuthenticationConfig.ServiceAccounts(List.of(ISSUER, "k3s"), true),
                AnonymousAccess.none(),
                true,
                List.of(filter.tokens()));
        var identity = new ClusterIdentity(
                ClusterNetwork.STANDARD.apiServiceAddress(),
                port,
                new ClusterIdentity.ClientAuthorities(credentials.caPem(), credentials.caPem()),
                () -> List.of("127.0.0.1"),
                List::of);
        return new ApiServer(
                new ApiServerConfig(
                        authentication,
                        identity,
                        new VersionInfo(Version.CURRENT.kubernetes(), Version.CURRENT.commit(), ""),
                        "127.0.0.1:" + port,
                        ApiServerConfig.Limits.STANDARD,
                        new AdmissionSettings(NodeTolerationDefaults.STANDARD, PodSecuritySettings.NONE, true),
                        Egress.LOOPBACK,
                        Optional.empty()),
                new ApiServerParts(
                        registry,
                        new ServiceAccountTokens(
                                credentials.serviceAccountKeys(),
                                List.of(),
                                ISSUER,
                                clock,
                                () -> UUID.randomUUID().toString()),
                        () -> Trust.clientContext(credentials.ca().chain(), null),
                        KubeletTunnels.none(),
                        new ReloadableKeyManager(credentials.frontProxy()),
                        Audit.open(new AuditArguments(ArgumentValues.ofApiServer(Map.of())), clock, metrics),
                        metrics,
                        clock,
                        random,
                        List.of(),
                        new TaskRegistry()));
    }

    String url() {
        return "https://127.0.0.1:" + port;
    }

    InstantSource clock() {
        return clock;
    }

    RequestFilter filter() {
        return filter;
    }

    AdminApi api() {
        return api;
    }

    ClusterReader reader() {
        return new ClusterReader(registry, store);
    }

    InitialObjects initialObjects() {
        return new InitialObjects(registry, clock);
    }

    ManifestLoader manifests() {
        return new ManifestLoader(server, api, reader());
    }

    NamespacePurge purge() {
        return new NamespacePurge(registry, store);
    }

    Revision revision() {
        return store.readBarrier();
    }

    void advanceClock(Duration time) throws InterruptedException {
        Consumer<Duration> timers = reconcilers.awaitTimeSkipper();
        clock.advance(time);
        timers.accept(time);
        registry.expireEvents();
    }

    /** Makes every resourceVersion that a client has seen too old for lists and watches. */
    synchronized void expireHistory() {
        // A write makes the current revision an old one. The watch cache must have passed it, or it would fall behind
        // compaction.
        Revision next = store.txn(new Operation.Txn(
                        List.of(), List.of(new Operation.Put(Key.of("compact_rev_key"), Bytes.EMPTY)), List.of()))
                .revision();
        if (!registry.awaitVersion(next.toString(), ClusterReader.COMPONENT_TIMEOUT)) {
            throw new IllegalStateException("the watch cache did not reach revision " + next);
        }
        store.compact(next);
        registry.resetWatchCache();
    }

    @Override
    public void close() {
        parts.close();
    }
}
