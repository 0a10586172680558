package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.AutoCompaction;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.engine.state.Replica;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.SingleMemberLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MaintenanceTest {
    @TempDir
    private Path directory;

    @Test
    void defragmentReleasesDiskSpaceAndKeepsConcurrentWrites() throws Exception {
        try (TestStore script = TestStore.in(directory)) {
            for (int i = 0; i < 400; i++) {
                script.put("big", "x".repeat(50_000) + i);
            }
            script.store().maintenance().defragment(); // flushes everything first
            script.store().compactPhysically(script.store().status().revision(), AuthCheck.ANYONE);
            script.put("mark", "1");
            long before = script.store().memberStatus().sizeBytes();
            AtomicBoolean ends = new AtomicBoolean();
            AtomicInteger written = new AtomicInteger();
            Thread writer = Thread.ofVirtual().start(() -> {
                while (!ends.get()) {
                    script.put("key-" + written.get(), "1");
                    written.incrementAndGet();
                }
            });

            int hash =
                    script.store().maintenance().hashHistory(new Revision(402)).hash();
            script.store().maintenance().defragment();
            script.store().maintenance().defragment();
            ends.set(true);
            writer.join();

            assertThat(script.store().memberStatus().sizeBytes()).isLessThan(before / 4);
            assertThat(script.store()
                            .maintenance()
                            .hashHistory(new Revision(402))
                            .hash())
                    .isEqualTo(hash);
            script.restart();
            assertThat(script.keys("key-")).hasSize(written.get());
            assertThat(script.get("big").orElseThrow()).endsWith("399");
            assertThat(script.put("after", "1").value()).isEqualTo(403 + written.get());
        }
    }

    @Test
    void defragmentWaitsForFullStateReadersAndReportsWhy() throws Exception {
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            StateSnapshot saving = script.store().freeze();
            assertThatThrownBy(() -> script.store().maintenance().defragment(Duration.ofMillis(50)))
                    .isInstanceOf(StoreException.Occupied.class)
                    .hasMessageContaining("snapshot");
            script.put("a", "2");
            Thread waiting =
                    Thread.ofVirtual().start(() -> script.store().maintenance().defragment());
            assertThat(waiting.join(Duration.ofMillis(50))).isFalse();

            saving.close();
            saving.close();

            assertThat(waiting.join(Duration.ofSeconds(10))).isTrue();
            assertThat(script.get("a")).contains("2");
            script.store().freeze().close();
        }
    }

    @Test
    void alarmsSurviveARestartAndBlockWrites() {
        Alarm alarm = new Alarm(9, Alarm.Kind.NO_SPACE);
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            script.store().maintenance().raise(alarm);
            script.restart();

            assertThat(script.store().maintenance().alarms()).containsExactly(alarm);
            assertThatThrownBy(() -> script.put("a", "2")).isInstanceOf(StoreException.Full.class);
            script.delete("a");
            script.store().maintenance().end(alarm);
            script.put("a", "3");
            script.store().maintenance().raise(new Alarm(9, Alarm.Kind.CORRUPT));
            assertThatThrownBy(() -> script.get("a")).isInstanceOf(StoreException.Corrupt.class);
            assertThatThrownBy(() -> script.delete("a")).isInstanceOf(StoreException.Corrupt.class);
        }
    }

    @Test
    void memberOverQuotaRaisesTheAlarmForAnyWriteAndAgainAfterEarlyDisarm() {
        EngineConfig config = EngineConfig.in(directory).withQuotaBytes(2 << 20);
        Alarm alarm = new Alarm(new SingleMemberLog().self().value(), Alarm.Kind.NO_SPACE);
        try (TestStore script = TestStore.with(config)) {
            script.put("large", "x".repeat(1_000_000));
            script.put(
                    "larger",
                    "x".repeat(1_300_000)); // admitted like a write through another member that was below its quota
            CommitTest.await(() -> script.store().maintenance().alarms().contains(alarm));
            script.restart();
            assertThat(script.store().maintenance().alarms()).containsExactly(alarm);
            assertThatThrownBy(() -> script.put("a", "1")).isInstanceOf(StoreException.Full.class);

            script.store().maintenance().end(alarm);
            assertThatThrownBy(() -> script.put("a", "1")).isInstanceOf(StoreException.Full.class);
            assertThat(script.store().maintenance().alarms()).containsExactly(alarm);

            script.delete("large");
            script.delete("larger");
            script.store().compactPhysically(script.store().status().revision(), AuthCheck.ANYONE);
            script.store().maintenance().defragment();
            script.store().maintenance().end(alarm);
            script.put("a", "1");
            assertThat(script.store().maintenance().alarms()).isEmpty();
        }
    }

    @Test
    void autoCompactionKeepsTheConfiguredRevisions() {
        EngineConfig config = EngineConfig.in(directory).withAutoCompaction(new AutoCompaction.Revisions(3));
        try (TestStore script = TestStore.with(config)) {
            for (int i = 0; i < 10; i++) {
                script.put("a", "" + i);
            }
            CommitTest.await(() -> {
                script.store().autoCompactor().look();
                return script.store().status().compacted().equals(new Revision(8));
            });
        }
    }

    @Test
    void theHistoryIsHashedAtTheCompactedRevisionToo() {
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            Revision compacted = script.put("a", "2");
            script.put("a", "3");
            script.store().compactPhysically(compacted, AuthCheck.ANYONE);

            assertThat(script.store().maintenance().hashHistory(compacted).upTo())
                    .isEqualTo(compacted);
            assertThatThrownBy(() -> script.store().maintenance().hashHistory(new Revision(2)))
                    .isInstanceOf(StoreException.Compacted.class);
        }
    }

    @Test
    void hashExcludesADeletionAtTheCompactionRevision() {
        CRC32C nothing = new CRC32C();
        nothing.update("key".getBytes(StandardCharsets.US_ASCII));
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            script.store().compactPhysically(script.delete("a"), AuthCheck.ANYONE);

            assertThat(script.store().maintenance().hashHistory(Revision.ZERO).hash())
                    .isEqualTo((int) nothing.getValue());
        }
    }

    @Test
    void fileLargerThanALoweredQuotaAcceptsDeletes() {
        long gibibyte = 1L << 30;

        assertThat(Replica.mapBytes(2 * gibibyte, 0)).isEqualTo(4 * gibibyte);
        assertThat(Replica.mapBytes(2 * gibibyte, 9 * gibibyte)).isEqualTo(10 * gibibyte);
        assertThat(Replica.mapBytes(1, 0)).isEqualTo(gibibyte);
        assertThat(Replica.mapBytes(Long.MAX_VALUE, 0)).isEqualTo(128 * gibibyte);
    }

    @Test
    void negativeQuotaDisablesTheLimit() {
        try (TestStore script = TestStore.with(EngineConfig.in(directory).withQuotaBytes(-1))) {
            script.put("a", "1");
            assertThat(script.get("a")).contains("1");
        }
    }
}
