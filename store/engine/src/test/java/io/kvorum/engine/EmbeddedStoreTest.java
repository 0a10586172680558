package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.Revision;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchBatch;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedStoreTest {
    @TempDir
    Path directory;

    @Test
    void writeOverTheSizeLimitIsRejected() {
        try (TestStore script = TestStore.in(directory)) {
            assertThatThrownBy(() -> script.put("a", "x".repeat(2_000_000)))
                    .isInstanceOf(StoreException.TooLarge.class);
        }
    }

    @Test
    void fullStoreAcceptsOnlyDeletesAndCompactionAndRecovers() {
        try (TestStore script = TestStore.with(EngineConfig.in(directory).withQuotaBytes(2_000_000))) {
            int written = fill(script);

            for (int i = 0; i < written; i++) {
                script.delete("big-" + i);
            }
            script.store().compact(script.store().status().revision());

            awaitNotFull(script);
            assertThatThrownBy(() -> script.put("a", "1")).isInstanceOf(StoreException.Full.class);
            script.store().maintenance().alarms().forEach(script.store().maintenance()::end);
            assertThat(script.put("a", "2")).isNotNull();
        }
    }

    private static int fill(TestStore script) {
        int written = 0;
        try {
            for (; written < 100; written++) {
                script.put("big-" + written, "x".repeat(100_000));
            }
        } catch (StoreException.Full e) {
            return written;
        }
        throw new AssertionError("never full");
    }

    private static void awaitNotFull(TestStore script) {
        long deadline = System.nanoTime() + StoreCalls.TIMEOUT.toNanos();
        while (script.store().memberStatus().sizeInUseBytes() > 1_000_000) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            Thread.onSpinWait();
        }
    }

    @Test
    void idleWatchReceivesProgress() throws Exception {
        try (TestStore script = TestStore.in(directory);
                WatchStream watch = script.watch("a", 0)) {
            assertThat(watch.next(Duration.ofMillis(1))).isEmpty();
            script.put("b", "1");

            assertThat(watch.next(Duration.ofMillis(1))).contains(new WatchBatch(new Revision(2), List.of()));
            assertThat(watch.next(Duration.ofMillis(1))).isEmpty();
            watch.requestProgress();
            assertThat(watch.next(Duration.ofSeconds(10))).contains(new WatchBatch(new Revision(2), List.of()));
        }
    }
}
