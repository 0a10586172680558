package io.kvorum.registry;

import static io.kvorum.registry.Cluster.configMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.store.testing.FaultyLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadingWhileQuorumIsLostTest {
    /** The request timeout of kubectl and many other clients. */
    private static final Duration A_CLIENTS_TIMEOUT = Duration.ofSeconds(5);

    private final FaultyLog log = new FaultyLog();

    @TempDir
    private Path directory;

    @AutoClose
    private Cluster cluster;

    @BeforeEach
    void start() {
        cluster = new Cluster(
                EmbeddedStore.open(EngineConfig.in(directory), log, InstantSource.system()),
                RegistryConfiguration.STANDARD);
        cluster.create(cluster.configMaps, configMap("a", "1"));
    }

    @Test
    void readStartedJustBeforeLeaderLossGetsStaleDataBeforeTheClientTimeout() throws Exception {
        log.silenceLeader();
        long begun = System.nanoTime();
        var read = CompletableFuture.supplyAsync(() -> cluster.registry.get(cluster.path(cluster.configMaps, "a")));
        log.awaitBarrier();

        log.loseLeader();

        assertThat(read.get(20, TimeUnit.SECONDS).staleSince()).isNotNull();
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(A_CLIENTS_TIMEOUT);
    }
}
