package io.kvorum.backend;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.Directories;
import io.kvorum.model.Bytes;
import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a full copy-on-write file system, even the write of LMDB's meta page fails, and LMDB then reports MDB_PANIC. */
class MetaPageFailureTest {
    private static final Duration SOON = Duration.ofSeconds(5);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final int O_WRONLY = 1;
    private static final int O_DSYNC = 010000;

    @TempDir
    Path directory;

    @AutoClose
    private Backend backend;

    @BeforeEach
    void open() {
        backend = openIn(directory.resolve("db"));
        commit(1);
    }

    @Test
    void readsContinueAndTheWriteCanBeRetried() throws Throwable {
        failCommit();
        assertThat(read()).isEqualTo(Bytes.utf8("1"));

        failCommit();
        commit(2);

        backend.close();
        backend = openIn(directory.resolve("db"));
        assertThat(read()).isEqualTo(Bytes.utf8("2"));
    }

    @Test
    void writesWaitForViewsFromBeforeTheFailure() throws Throwable {
        try (ReadView earlier = backend.view(SOON)) {
            failCommit();

            assertThatThrownBy(() -> commit(2)).isInstanceOf(BackendException.NoSpace.class);
            assertThat(earlier.get("t", KEY)).isEqualTo(read());
        }
        commit(2);
        assertThat(read()).isEqualTo(Bytes.utf8("2"));
    }

    @Test
    void databaseCanBeCopiedAfterTheFailure() throws Throwable {
        failCommit();

        backend.copyTo(Files.createDirectory(directory.resolve("copy")));

        try (Backend copy = openIn(directory.resolve("copy"))) {
            assertThat(copy.applied()).isEqualTo(new AppliedPosition(1, 1));
        }
    }

    @Test
    void lockFileIsNotOnTheDataDisk() throws IOException {
        assertThat(Directories.names(directory.resolve("db"))).containsExactly("data.mdb");
    }

    @SuppressWarnings("restricted")
    private void failCommit() throws Throwable {
        int full = (int) Libc.OPEN.call("/dev/full", O_WRONLY).value();
        Linker linker = Linker.nativeLinker();
        linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("dup2"), FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT))
                .invoke(full, metaPageDescriptor());
        Libc.CLOSE.call(full);

        assertThatThrownBy(() -> commit(2)).isInstanceOf(BackendException.NoSpace.class);
    }

    /** LMDB writes meta pages through a second, synchronous descriptor. */
    private int metaPageDescriptor() throws IOException {
        for (String descriptor : Directories.names(Path.of("/proc/self/fd"))) {
            if (isDataFile(descriptor)) {
                String flags = Files.readAllLines(Path.of("/proc/self/fdinfo", descriptor))
                        .get(1);
                if ((Integer.parseInt(flags.replace("flags:", "").strip(), 8) & O_DSYNC) != 0) {
                    return Integer.parseInt(descriptor);
                }
            }
        }
        throw new AssertionError("LMDB has no synchronous descriptor");
    }

    private boolean isDataFile(String descriptor) {
        try {
            return Files.isSameFile(Path.of("/proc/self/fd", descriptor), directory.resolve("db/data.mdb"));
        } catch (IOException closed) {
            return false;
        }
    }

    private Backend openIn(Path database) {
        return Backend.open(new BackendConfig(database, directory.resolve("lib"), 1 << 26, List.of("t"), 2));
    }

    private void commit(int index) {
        WriteBatch batch = new WriteBatch();
        batch.put("t", KEY, Bytes.utf8(Integer.toString(index)));
        backend.commit(batch, new AppliedPosition(1, index));
    }

    private Bytes read() {
        try (ReadView view = backend.view(SOON)) {
            return view.get("t", KEY);
        }
    }
}
