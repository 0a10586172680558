package io.kvorum.apiserver.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import io.kvorum.kinds.builtin.BuiltInKinds;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.request.DeleteOptions;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.registry.request.WatchOptions;
import io.kvorum.registry.request.WriteOptions;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BootstrapTest {
    private static final Kinds KINDS = BuiltInKinds.load();
    private static final ClusterIdentity.ClientAuthorities AUTHORITIES =
            new ClusterIdentity.ClientAuthorities("clients", "proxies");
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private boolean bootstraps(QuorumSwitch store, String address, Duration deadline) throws InterruptedException {
        var registry = new Registry(
                store, new ServedKinds(KINDS), InstantSource.system(), new Random(7), RegistryConfiguration.STANDARD);
        registry.start();
        try (registry;
                var bootstrap = new Bootstrap(
                        registry,
                        new ClusterIdentity("10.43.0.1", 6443, AUTHORITIES, () -> List.of(address), List::of),
                        InstantSource.system())) {
            bootstrap.start();
            return bootstrap.awaitDone(deadline);
        }
    }

    /** One of three servers that restarts alone after a power failure must still serve reads. */
    @Test
    void replicaWithTheBootstrapObjectsNeedsNoQuorum() throws Exception {
        try (var store = new QuorumSwitch(
                EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system()))) {
            assertThat(bootstraps(store, "192.0.2.1", DEADLINE)).isTrue();
            store.quorum(false);
            assertThat(bootstraps(store, "192.0.2.2", DEADLINE)).isTrue();
        }
    }

    /** Monitoring looks for etcd there. */
    @Test
    void theEndpointsOfEtcdAreTheMembersOfTheStore() throws Exception {
        var store = EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system());
        var registry = new Registry(
                store, new ServedKinds(KINDS), InstantSource.system(), new Random(7), RegistryConfiguration.STANDARD);
        registry.start();
        var identity = new ClusterIdentity(
                "10.43.0.1",
                6443,
                AUTHORITIES,
                () -> List.of("192.0.2.1"),
                () -> List.of("192.0.2.2", "192.0.2.1", "192.0.2.2"));
        try (store;
                registry;
                var bootstrap = new Bootstrap(registry, identity, InstantSource.system())) {
            bootstrap.start();
            assertThat(bootstrap.awaitDone(DEADLINE)).isTrue();
            var type = KINDS.resource(KnownResources.ENDPOINTS).orElseThrow();
            var endpoints = registry.tree(
                    type,
                    registry.get(new ObjectPath(type, "kube-system", "etcd")).object());
            assertThat(endpoints.get("subsets"))
                    .hasToString("[{\"addresses\":[{\"ip\":\"192.0.2.1\"},{\"ip\":\"192.0.2.2\"}],"
                            + "\"ports\":[{\"name\":\"client\",\"port\":2379,\"protocol\":\"TCP\"}]}]");
        }
    }

    /** As {@code kubectl delete all --all} does; every pod has its address in the environment. */
    @Test
    void deletedKubernetesServiceIsRecreatedAtItsAddress() throws Exception {
        var store = EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system());
        var registry = new Registry(
                store, new ServedKinds(KINDS), InstantSource.system(), new Random(7), RegistryConfiguration.STANDARD);
        registry.start();
        var identity = new ClusterIdentity("10.43.0.1", 6443, AUTHORITIES, () -> List.of("192.0.2.1"), List::of);
        try (store;
                registry;
                var bootstrap = new Bootstrap(registry, identity, InstantSource.system(), Duration.ofMillis(50))) {
            bootstrap.start();
            assertThat(bootstrap.awaitDone(DEADLINE)).isTrue();
            var type = KINDS.resource(KnownResources.SERVICES).orElseThrow();
            var path = new ObjectPath(type, "default", "kubernetes");
            var watch = registry.watch(
                    type,
                    new WatchOptions(
                            "default", Selection.EVERYTHING, "", WatchOptions.InitialEvents.AS_THE_VERSION_SAYS));
            watch.initialEvents();

            registry.delete(path, DeleteOptions.PLAIN, WriteOptions.PLAIN);

            List<WatchEvent> events = new ArrayList<>(watch.next(DEADLINE));
            if (events.size() < 2) {
                events.addAll(watch.next(DEADLINE));
            }
            assertThat(events)
                    .extracting(WatchEvent::type)
                    .containsExactly(WatchEvent.Type.DELETED, WatchEvent.Type.ADDED);
            assertThat(registry.tree(type, events.getLast().object())
                            .at("/spec/clusterIP")
                            .asString())
                    .isEqualTo("10.43.0.1");
        }
    }

    @Test
    void anEmptyReplicaWaitsForAQuorum() throws Exception {
        try (var store = new QuorumSwitch(
                EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system()))) {
            store.quorum(false);
            assertThat(bootstraps(store, "192.0.2.1", Duration.ofMillis(300))).isFalse();
        }
    }
}
