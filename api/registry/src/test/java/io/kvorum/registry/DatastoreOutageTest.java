package io.kvorum.registry;

import static io.kvorum.registry.Cluster.configMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.registry.request.ListOptions;
import io.kvorum.registry.request.LookupResult;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.ForwardingStore;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatastoreOutageTest {
    @TempDir
    private Path directory;

    private OutsideStore store;
    private Cluster cluster;

    /** A store that does not respond during a simulated outage. */
    private static final class OutsideStore extends ForwardingStore {
        private volatile boolean isAway;
        /** As in embedded etcd, where serializable reads need no quorum. */
        private volatile boolean hasReplica;

        private volatile boolean hasWaitedForLeader;

        private OutsideStore(Store store) {
            super(store);
        }

        private void rejectWhileAway() {
            if (isAway) {
                throw new StoreException.NoQuorum(Instant.EPOCH, "the database does not answer");
            }
        }

        @Override
        public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
            if (consistency == Consistency.LINEARIZABLE || !hasReplica) {
                hasWaitedForLeader |= isAway;
                rejectWhileAway();
            }
            return super.range(range, consistency);
        }

        @Override
        public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
            rejectWhileAway();
            return super.txn(txn, fence);
        }

        @Override
        public Revision readBarrier(Duration timeout) {
            rejectWhileAway();
            return super.readBarrier(timeout);
        }

        @Override
        public Optional<Instant> leaderlessSince() {
            return isAway ? Optional.of(Instant.EPOCH) : Optional.empty();
        }
    }

    @BeforeEach
    void start() {
        store = new OutsideStore(
                EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system()));
        cluster = new Cluster(store, RegistryConfiguration.STANDARD);
        cluster.create(cluster.configMaps, configMap("a", "1"));
        cluster.registry.list(cluster.configMaps, ListOptions.ALL);
    }

    @AfterEach
    void stop() {
        store.isAway = false;
        cluster.close();
    }

    @Test
    void lastSeenObjectIsServedAndMarkedStale() {
        store.isAway = true;

        LookupResult found = cluster.registry.seek(cluster.path(cluster.configMaps, "a"), "");
        assertThat(found.staleSince()).isNotNull();
        assertThat(found.object())
                .hasValueSatisfying(object -> assertThat(object.value().utf8()).contains("\"1\""));
        assertThat(cluster.registry
                        .seek(cluster.path(cluster.configMaps, "b"), "")
                        .object())
                .isEmpty();

        store.isAway = false;
        assertThat(cluster.registry
                        .seek(cluster.path(cluster.configMaps, "a"), "")
                        .staleSince())
                .isNull();
    }

    @Test
    void writeToAMissingObjectIsRejectedWithoutWaitingForALeader() {
        store.hasReplica = true;
        store.isAway = true;

        assertThatThrownBy(() -> cluster.update(cluster.configMaps, "b", _ -> configMap("b", "1")))
                .hasMessageContaining("the database does not answer");
        assertThat(store.hasWaitedForLeader).isFalse();
    }

    @Test
    void kindThatWasNeverReadIsServedToo() {
        cluster.create(cluster.pods, Cluster.pod("p"));
        cluster.registry.holdAllKinds();
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        while (cluster.registry.sizeInMemory(cluster.pods) == 0 && System.nanoTime() < deadline) {
            Thread.onSpinWait();
        }
        store.isAway = true;

        assertThat(cluster.registry.list(cluster.pods, ListOptions.ALL).items()).hasSize(1);
    }
}
