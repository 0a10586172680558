package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.Scrubber;
import io.kvorum.engine.state.StoredRevision;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that corrupt data in the database file is never served. */
class DamagedStoreTest {
    private static final String VALUE = "a value that is easily found in the file";

    @TempDir
    Path directory;

    @Test
    void memberThatReadsCorruptDataStopsAndReportsTheRemedy() throws IOException {
        try (TestStore script = TestStore.in(directory)) {
            script.put("damaged", VALUE);
            script.put("whole", "another");
            script.store().maintenance().hashEverything(); // flushes everything
            flip(VALUE);
            var stops = new AtomicInteger();
            script.store().onStop(stops::incrementAndGet);

            assertThatThrownBy(() -> script.get("damaged")).isInstanceOf(StoreException.Stopped.class);
            assertThat(stops).hasValue(1);
            assertThat(script.store().isDamaged()).isTrue();
            assertThat(script.store().trouble().orElseThrow())
                    .contains("checksum")
                    .contains("join");
            assertThatThrownBy(() -> script.get("whole")).isInstanceOf(StoreException.Stopped.class);
            assertThatThrownBy(() -> script.put("whole", "more")).isInstanceOf(StoreException.Stopped.class);
        }
    }

    @Test
    void damageFoundWhileRunningPreventsTheNextStart() throws IOException {
        Path file = directory.resolve("state/1/data.mdb");
        try (TestStore script = TestStore.in(directory)) {
            script.put("damaged", VALUE);
            script.store().flush();
            flip(VALUE);
            assertThatThrownBy(() -> script.get("damaged")).isInstanceOf(StoreException.Stopped.class);
            assertThat(script.store().damage().orElseThrow().file()).isEqualTo(file);
        }

        assertThatThrownBy(() -> TestStore.in(directory))
                .isInstanceOf(MemberDamaged.class)
                .hasMessageContainingAll(file + " is damaged", "recorded in");
    }

    @Test
    void storedRevisionIsReadOnlyFromAnIntactDatabase() throws IOException {
        assertThat(StoredRevision.read(directory)).isEmpty();
        assertThat(directory).isEmptyDirectory();
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            script.put("damaged", VALUE);
        }
        assertThat(StoredRevision.read(directory).orElseThrow().value()).isEqualTo(3);
        flip(VALUE);
        assertThat(StoredRevision.read(directory)).isEmpty();
    }

    @Test
    void corruptFileIsDetectedAtStartup() throws IOException {
        try (TestStore script = TestStore.in(directory)) {
            script.put("damaged", VALUE);
        }
        flip(VALUE);

        assertThatThrownBy(() -> TestStore.in(directory))
                .isInstanceOf(MemberDamaged.class)
                .hasMessageContaining("data.mdb is damaged");
    }

    @Test
    void scrubberFindsCorruptionInUnreadData() throws IOException {
        EngineConfig config = EngineConfig.in(directory);
        try (TestStore script = TestStore.in(directory)) {
            for (int i = 0; i < 100; i++) {
                script.put("key-" + i, "x".repeat(30_000));
            }
            script.put("damaged", VALUE);
            script.put("last", "1");
        }
        boolean[] told = {false};
        try (CurrentReplica currentReplica = new CurrentReplica(config, _ -> told[0] = true);
                Scrubber _ = new Scrubber(
                        currentReplica, new Scrubber.Pauses(Duration.ofMillis(10), Duration.ofMillis(1)))) {
            Bytes from = Bytes.EMPTY;
            int pieces = 0;
            while (from != null) {
                from = currentReplica.get().scrub(Table.RECORDS, from, 1 << 20, Duration.ofSeconds(1));
                pieces++;
            }
            assertThat(pieces).isBetween(3, 4);
            assertThat(told[0]).isFalse();
            flip(VALUE);

            CommitTest.await(() -> told[0]);
        }
    }

    @Test
    void corruptStateIsNotCopied() throws IOException {
        SimulatedLog log = new SimulatedLog(3);
        Path copy = Files.createDirectories(directory.resolve("copy"));
        try (EmbeddedStore store =
                EmbeddedStore.open(EngineConfig.in(directory.resolve("db")), log, InstantSource.system())) {
            TestStore script = TestStore.of(store);
            script.put("damaged", VALUE);
            script.put("whole", "another");
            store.maintenance().hashEverything();
            flip(VALUE);

            assertThatThrownBy(() -> log.saveSnapshot(copy)).isInstanceOf(BackendException.Corrupt.class);
            assertThat(store.isDamaged()).isTrue();
        }
    }

    /** Flips the text in all pages, used or free. */
    private void flip(String text) throws IOException {
        try (var files = Files.walk(directory)) {
            Path file = files.filter(found -> found.endsWith("data.mdb"))
                    .filter(found -> !found.startsWith(directory.resolve("copy")))
                    .findFirst()
                    .orElseThrow();
            String seen = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
            try (var damage = new RandomAccessFile(file.toFile(), "rw")) {
                for (int at = seen.indexOf(text); at >= 0; at = seen.indexOf(text, at + 1)) {
                    damage.seek(at + 5L);
                    damage.write(seen.charAt(at + 5) ^ 1);
                }
            }
        }
    }
}
