package io.kvorum.jraft.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDownloadTest {
    @TempDir
    Path directory;

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final LocalSnapshotMetaTable listing = new LocalSnapshotMetaTable(new RaftOptions());
    private final Map<String, String> contents = new HashMap<>();
    private LocalSnapshotStorage storage;

    @BeforeEach
    void offerAState() throws IOException {
        storage = new LocalSnapshotStorage(directory.resolve("snapshot").toString(), "", new RaftOptions());
        storage.init(null);
        listing.setMeta(SnapshotMeta.newBuilder()
                .setLastIncludedIndex(7)
                .setLastIncludedTerm(2)
                .build());
        offer("position", "2 9");
        offer("state/data", "content");
    }

    @AfterEach
    void stopTimers() {
        timers.shutdownNow();
    }

    private void offer(String name, String content) throws IOException {
        contents.put(name, content);
        listing.addFile(name, StateFiles.describe(Files.writeString(directory.resolve("offered"), content)));
    }

    private SnapshotDownload download() throws Exception {
        RemoteFiles remote = (name, offset, _) -> new RemoteFiles.Chunk(
                name.equals(Snapshot.JRAFT_SNAPSHOT_META_FILE)
                        ? ByteString.copyFrom(listing.saveToByteBufferAsRemote())
                        : ByteString.copyFromUtf8(contents.get(name).substring((int) offset)),
                true);
        var download = new SnapshotDownload(
                remote, new IncomingState(directory.resolve("incoming"), _ -> true, timers), storage);
        download.start();
        download.join();
        return download;
    }

    private void assertRejected(String reason) throws Exception {
        SnapshotDownload download = download();
        assertThat(download.getRaftError()).isEqualTo(RaftError.EBUSY);
        assertThat(download.getErrorMsg()).contains(reason);
        assertThat(storage.getLastSnapshotIndex()).isZero();
    }

    @Test
    void snapshotWithoutAStateIsRejected() throws Exception {
        listing.removeFile("position");
        assertRejected("without its state");
    }

    @Test
    void changedFileIsRejected() throws Exception {
        contents.put("state/data", "c0ntent");
        assertRejected("wrong length or checksum");
    }

    @Test
    void fileOutsideTheSnapshotIsRejected() throws Exception {
        offer("../../vote", "1");
        assertRejected("outside the snapshot");
        assertThat(directory.resolve("vote")).doesNotExist();
    }

    @Test
    void downloadThatFillsTheDiskIsDeletedAtOnce() {
        var incoming = new IncomingState(directory.resolve("incoming"), _ -> true, timers);
        RemoteFiles remote = (name, _, _) -> {
            if (name.equals("position")) {
                return new RemoteFiles.Chunk(ByteString.copyFromUtf8(contents.get(name)), true);
            }
            throw new IOException("No space left on device");
        };

        assertThatThrownBy(() -> incoming.download(remote, listing)).isInstanceOf(IOException.class);
        assertThat(directory.resolve("incoming")).doesNotExist();
    }
}
