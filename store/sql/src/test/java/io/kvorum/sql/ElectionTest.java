package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionTest {
    /** Another server takes over after five seconds without a heartbeat; the rest is a margin for a busy host. */
    private static final int BEFORE_ANOTHER_SECONDS = 7;

    private static final int SOON_SECONDS = 30;

    @TempDir
    Path directory;

    /** A SQLite file that is treated as shared with other servers. */
    private static final class SharedFile extends PausedFile {
        private SharedFile(Path file) {
            super(file);
        }

        @Override
        public boolean isShared() {
            return true;
        }
    }

    @Test
    void aLeaderWhoseDatabaseHangsStepsDownBeforeAnotherServerTakesOver() throws Exception {
        SharedFile file = new SharedFile(directory.resolve("state.db"));
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        try (SqlStore store = SqlStore.open(file, SqlSettings.DEFAULT, InstantSource.system())) {
            store.onLeadership(fence -> heard.add(fence == null ? "follows" : "leads"));
            assertThat(heard.poll(SOON_SECONDS, TimeUnit.SECONDS)).isEqualTo("leads");

            file.writing.acquireUninterruptibly();
            try {
                assertThat(heard.poll(BEFORE_ANOTHER_SECONDS, TimeUnit.SECONDS)).isEqualTo("follows");
            } finally {
                file.writing.release();
            }
            assertThat(heard.poll(SOON_SECONDS, TimeUnit.SECONDS)).isEqualTo("leads");
        }
    }
}
