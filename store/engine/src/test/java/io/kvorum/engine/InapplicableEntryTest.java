package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.files.Directories;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests committed entries that the state machine cannot apply: every member encounters them, also after each restart. */
class InapplicableEntryTest {
    /** The file cannot store its key, which is empty. */
    private static final Alarm IMPOSSIBLE = new Alarm(0, Alarm.Kind.NONE);

    @TempDir
    Path directory;

    @Test
    void entryThatNoMemberCanApplyIsRejectedAndTheStoreContinues() {
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            assertThatThrownBy(() -> script.store().maintenance().raise(IMPOSSIBLE))
                    .isInstanceOf(StoreException.Invalid.class)
                    .hasMessageContaining("made no change");

            assertThat(script.put("a", "2")).isEqualTo(new Revision(3));
            script.store().maintenance().hashEverything(); // flushes everything
            assertThat(script.store().stopReason()).isEmpty();
            assertThat(script.store().maintenance().alarms()).isEmpty();
        }
    }

    @Test
    void entriesBatchedWithAnInapplicableEntryAreAppliedOnce() throws Exception {
        SimulatedLog log = new SimulatedLog(7);
        try (TestStore script = TestStore.on(EngineConfig.in(directory), log);
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            log.hold();
            List<Future<?>> calls = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                calls.add(callers.submit(() -> script.put("a", "x")));
                int proposed = calls.size();
                CommitTest.await(() -> log.held() == proposed);
                if (i == 9) {
                    calls.add(callers.submit(() -> script.store().maintenance().raise(IMPOSSIBLE)));
                    CommitTest.await(() -> log.held() == proposed + 1);
                }
            }
            log.release();

            int rejected = 0;
            for (Future<?> call : calls) {
                rejected += isRejected(call) ? 1 : 0;
            }
            assertThat(rejected).isEqualTo(1);
            assertThat(script.store().status().revision()).isEqualTo(new Revision(21));
            assertThat(script.store().memberStatus().appliedIndex()).isEqualTo(21);
        }
    }

    private static boolean isRejected(Future<?> call) throws Exception {
        try {
            call.get(10, TimeUnit.SECONDS);
            return false;
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(StoreException.Invalid.class);
            return true;
        }
    }

    @Test
    void logWithAnInapplicableEntryIsReplayedAtStartup() throws IOException {
        Revision reached;
        try (TestStore script = open()) {
            script.put("a", "1");
            assertThatThrownBy(() -> script.store().maintenance().raise(IMPOSSIBLE))
                    .isInstanceOf(StoreException.Invalid.class);
            reached = script.put("b", "1");
        }
        Directories.delete(directory.resolve("db"));

        try (TestStore script = open()) {
            assertThat(script.store().status().revision()).isEqualTo(reached);
            assertThat(script.get("b")).contains("1");
            assertThat(script.put("a", "2").value()).isEqualTo(reached.value() + 1);
        }
    }

    private TestStore open() {
        return TestStore.on(EngineConfig.in(directory.resolve("db")), new DurableLog(directory.resolve("log")));
    }
}
