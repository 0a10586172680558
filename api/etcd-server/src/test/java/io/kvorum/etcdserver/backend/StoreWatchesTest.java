package io.kvorum.etcdserver.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.ForwardingStore;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreWatchesTest {
    private static final WatchRequest ALL = new WatchRequest(KeyRange.all(), new Revision(1), false);

    @TempDir
    private Path directory;

    private EmbeddedStore store;

    @BeforeEach
    void open() {
        store = EmbeddedStore.open(
                EngineConfig.in(directory.resolve("state")), new SingleMemberLog(), InstantSource.system());
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Uses a store whose watches always have events. */
    private StoreWatches<String> watches(Supplier<WatchBatch> next) {
        return new StoreWatches<>(new ForwardingStore(store) {
            @Override
            public WatchStream watch(WatchRequest request) {
                return new WatchStream() {
                    @Override
                    public Optional<WatchBatch> next(Duration timeout) {
                        return Optional.of(next.get());
                    }

                    @Override
                    public void close() {}
                };
            }
        });
    }

    @Test
    void fewBatchesAreBufferedForASlowClient() throws InterruptedException {
        var read = new CountDownLatch(10);
        try (StoreWatches<String> watches = watches(() -> {
                    read.countDown();
                    return new WatchBatch(new Revision(1), List.of());
                });
                var _ = watches.open(ALL, "slow")) {
            assertThat(read.await(300, TimeUnit.MILLISECONDS)).isFalse();
            assertThat(watches.next(Duration.ofSeconds(60))).isPresent();
        }
    }

    @Test
    void unexpectedWatchFailureIsReported() {
        try (StoreWatches<String> watches = watches(() -> {
                    throw new IllegalStateException("a row that cannot be read");
                });
                var _ = watches.open(ALL, "any")) {
            assertThatThrownBy(() -> watches.next(Duration.ofSeconds(60)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("a row that cannot be read");
        }
    }
}
