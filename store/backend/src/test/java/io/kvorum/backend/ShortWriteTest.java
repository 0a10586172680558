package io.kvorum.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Bytes;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** LMDB reports a short write on a full disk as EIO, and the disk may have free space again before the backend checks. */
class ShortWriteTest {
    private static final int EIO = 5;

    private int failingCommits;

    @AutoClose
    private Backend backend;

    @BeforeEach
    void open(@TempDir Path directory) {
        var config = new BackendConfig(directory, directory.resolve("lib"), 1 << 26, List.of("t"), 2);
        backend = Backend.open(config, new Lmdb(LmdbLibrary.locate(directory.resolve("lib"))) {
            @Override
            int txnCommit(MemorySegment txn) {
                if (failingCommits == 0) {
                    return super.txnCommit(txn);
                }
                failingCommits--;
                txnAbort(txn);
                return EIO;
            }
        });
    }

    @Test
    void commitSucceedsWhenSpaceWasFreedAfterAShortWrite() {
        failingCommits = 1;

        commit();

        assertThat(backend.applied()).isEqualTo(new AppliedPosition(1, 1));
        try (ReadView view = backend.view(Duration.ofSeconds(5))) {
            assertThat(view.get("t", Bytes.utf8("key"))).isEqualTo(Bytes.utf8("value"));
        }
    }

    @Test
    void persistentInputOutputErrorIsReportedAsADiskError() {
        failingCommits = Integer.MAX_VALUE;

        assertThatThrownBy(this::commit)
                .isInstanceOf(BackendException.Unusable.class)
                .hasMessageContaining("disk errors");
        assertThat(backend.applied()).isEqualTo(AppliedPosition.START);
    }

    @Test
    void diskThatReportsFreeSpaceButRejectsWritesIsFull(@TempDir Path mount) throws Exception {
        String script = "mount -t tmpfs -o size=64m,nr_inodes=1 tmpfs $0 && echo && read end";
        Process holder = new ProcessBuilder("unshare", "--mount", "sh", "-c", script, mount.toString()).start();
        try {
            Assumptions.assumeTrue(
                    holder.getInputStream().read() > 0,
                    "needs the right to mount a file system in a name space of its own");
            Path disk = Path.of("/proc/" + holder.pid() + "/root" + mount);

            assertThat(BackendException.of(new IOException("short write"), disk))
                    .isInstanceOf(BackendException.NoSpace.class)
                    .hasMessageContaining("inodes");
        } finally {
            holder.destroyForcibly().waitFor(Duration.ofSeconds(30));
        }
    }

    private void commit() {
        WriteBatch batch = new WriteBatch();
        batch.put("t", Bytes.utf8("key"), Bytes.utf8("value"));
        backend.commit(batch, new AppliedPosition(1, 1));
    }
}
