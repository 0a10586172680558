package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the embedded store's watch guarantees beyond {@link ConformanceTest}. */
class WatchTest {
    /** Small enough that watchers often read from disk. */
    static final long LITTLE = 20_000;

    @TempDir
    Path directory;

    @Test
    void watchOfAFutureRevisionReportsNoProgressUntilTheReplicaReachesIt() throws Exception {
        try (TestStore script = TestStore.in(directory);
                WatchStream watch = script.watch("k", 4)) {
            watch.requestProgress();
            assertThat(watch.next(Duration.ZERO)).isEmpty();

            script.put("other", "2");
            script.put("other", "3");
            assertThat(watch.next(Duration.ZERO).orElseThrow().upTo()).isEqualTo(new Revision(3));
        }
    }

    @Test
    void watcherBehindTheInMemoryHistoryCatchesUpFromDiskWithoutAGap() throws Exception {
        try (TestStore script = TestStore.with(EngineConfig.in(directory).withHistoryBytes(LITTLE));
                WatchStream watch = script.watch("k", 0)) {
            for (int i = 0; i < 3000; i++) {
                script.put("k" + i % 10, Integer.toString(i));
            }
            List<String> seen = StoreCalls.take(watch, 3000);

            assertThat(seen.getFirst()).isEqualTo("2 k0=0");
            assertThat(seen.getLast()).isEqualTo("3001 k9=2999 was 2989");
            for (int i = 0; i < 3000; i++) {
                assertThat(seen.get(i)).startsWith((i + 2) + " k" + i % 10 + "=" + i);
            }
        }
    }

    @Test
    void watcherIsNotifiedWhenItsRevisionIsCompacted() throws Exception {
        try (TestStore script = TestStore.with(EngineConfig.in(directory).withHistoryBytes(LITTLE));
                WatchStream watch = script.watch("k", 0)) {
            Revision last = Revision.ZERO;
            for (int i = 0; i < 2000; i++) {
                last = script.put("k", "" + i);
            }
            script.store().compact(last);

            assertThatThrownBy(() -> StoreCalls.take(watch, 2000)).isInstanceOf(StoreException.Compacted.class);
        }
    }

    @Test
    void previousValuesOfAHugeDeletionFailTheWatchInsteadOfFillingTheHeap() {
        try (TestStore script = TestStore.in(directory)) {
            String value = "x".repeat(1 << 20);
            for (int i = 0; i < 49; i++) {
                script.put("k" + i, value);
            }
            try (WatchStream watch = script.watch("k", 0)) {
                var all = new Operation.DeleteRange(KeyRange.prefix(Key.of("k")), false);
                script.store().txn(new Operation.Txn(List.of(), List.of(all), List.of()), AuthCheck.ANYONE);

                assertThatThrownBy(() -> StoreCalls.take(watch, 49))
                        .isInstanceOf(StoreException.ResponseTooLarge.class);
            }
        }
    }
}
