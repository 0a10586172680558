package io.kvorum.jraft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest {
    @Test
    void interruptedWaitForSpaceDoesNotLeaveTheDiskReportedAsFull(@TempDir Path directory) throws Exception {
        Files.createSymbolicLink(directory.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE + ".tmp"), Path.of("/dev/full"));
        var space = new DiskSpaceGuard(directory, () -> Thread.currentThread().interrupt());
        var options = new RaftOptions();
        var storage = new LocalSnapshotStorage(directory.toString(), "", options);
        var files = new SnapshotFiles(directory.toString(), storage, options, space);

        assertThatThrownBy(files::sync).isInstanceOf(IOException.class).hasMessageContaining("No space left");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(space.shortage()).isEmpty();
    }
}
