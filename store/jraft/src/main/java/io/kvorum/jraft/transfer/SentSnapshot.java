package io.kvorum.jraft.transfer;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An open snapshot that can be sent to another member. JRaft requests the snapshot's URI only to send it, and holds its locks during
 * that call, so the call must not block. JRaft closes the snapshot when the transfer finishes. Not thread-safe.
 */
public final class SentSnapshot extends SnapshotReader {
    private final SnapshotReader files;
    private final OutgoingState outgoing;
    private final Endpoint self;
    private Runnable onClose = () -> {};

    public SentSnapshot(SnapshotReader files, OutgoingState outgoing, Endpoint self) {
        this.files = files;
        this.outgoing = outgoing;
        this.self = self;
    }

    @Override
    public @Nullable SnapshotMeta load() {
        return files.load();
    }

    @Override
    public String generateURIForCopy() {
        var served = new ServedFiles(outgoing, files.load());
        long id = FileService.getInstance().addReader(served);
        onClose = () -> {
            FileService.getInstance().removeReader(id);
            served.close();
        };
        return REMOTE_SNAPSHOT_URI_SCHEME + self + "/" + id;
    }

    @Override
    public boolean init(Void nothing) {
        return files.init(null);
    }

    @Override
    public void shutdown() {
        files.shutdown();
    }

    @Override
    public String getPath() {
        return files.getPath();
    }

    @Override
    public Set<String> listFiles() {
        return files.listFiles();
    }

    @Override
    public @Nullable Message getFileMeta(String fileName) {
        return files.getFileMeta(fileName);
    }

    @Override
    public void close() throws IOException {
        onClose.run();
        files.close();
    }
}
