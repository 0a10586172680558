package io.kvorum.jraft.transfer;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.kvorum.files.Directories;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Receives the leader's state as the newest snapshot, on a dedicated thread. Every failure is reported as EBUSY, so that the leader
 * retries: JRaft would stop this member after EIO. Called by JRaft's threads.
 */
public final class SnapshotDownload extends SnapshotCopier {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);

    /** The pause before a failure is reported, because the leader retries as soon as it has the response. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final RemoteFiles remote;
    private final IncomingState incoming;
    private final SnapshotStorage storage;
    private final Thread receiving = Threads.platform("snapshot-download").newThread(this::receive);
    private volatile @Nullable SnapshotReader received;

    public SnapshotDownload(RemoteFiles remote, IncomingState incoming, SnapshotStorage storage) {
        this.remote = remote;
        this.incoming = incoming;
        this.storage = storage;
    }

    @Override
    public void start() {
        receiving.start();
    }

    private void receive() {
        try {
            try {
                LocalSnapshotMetaTable listing = listing();
                publish(listing, incoming.download(remote, listing));
                received = storage.open();
                incoming.recordOutcome(false);
            } catch (IOException | RuntimeException e) { // top of the thread
                LOG.atLevel(incoming.recordOutcome(true) ? Level.WARN : Level.DEBUG)
                        .addKeyValue("reason", e.getMessage())
                        .log("failed to receive the leader's state; it will retry");
                setError(RaftError.EBUSY, "%s", e.getMessage());
                Thread.sleep(PAUSE_AFTER_FAILURE);
            }
        } catch (InterruptedException e) {
            setError(RaftError.ECANCELED, "the download of the state was cancelled");
        }
    }

    private LocalSnapshotMetaTable listing() throws IOException, InterruptedException {
        RemoteFiles.Chunk bytes =
                remote.read(Snapshot.JRAFT_SNAPSHOT_META_FILE, 0, Integer.MAX_VALUE, incoming::recordStep);
        var listing = new LocalSnapshotMetaTable(new RaftOptions());
        if (!listing.loadFromIoBufferAsRemote(ByteBuffer.wrap(bytes.bytes().toByteArray())) || !listing.hasMeta()) {
            throw new IOException("the list of the leader's files is malformed");
        }
        if (listing.getFileMeta(StateFiles.POSITION) == null) {
            throw new IOException("the leader offered a snapshot without its state");
        }
        return listing;
    }

    /** Makes the downloaded files the newest snapshot. Closing the snapshot writer does this, unless the writer has an error. */
    private void publish(LocalSnapshotMetaTable listing, Map<String, Path> files) throws IOException {
        try (SnapshotWriter writer = storage.create()) {
            if (writer == null) {
                throw new IOException("failed to create the snapshot directory");
            }
            writer.setError(RaftError.EBUSY, "the snapshot is incomplete");
            Path directory = Path.of(writer.getPath()).normalize();
            for (Map.Entry<String, Path> file : files.entrySet()) {
                Path target = directory.resolve(file.getKey()).normalize();
                Path parent = target.getParent();
                if (parent == null || !parent.startsWith(directory)) {
                    throw new IOException("the leader named a file outside the snapshot");
                }
                Files.createDirectories(parent);
                Files.move(file.getValue(), target);
                writer.addFile(file.getKey(), listing.getFileMeta(file.getKey()));
            }
            Directories.syncAll(directory);
            writer.saveMeta(listing.getMeta());
            writer.reset();
        }
    }

    /** Cancels the download without blocking. */
    @Override
    public void cancel() {
        receiving.interrupt();
    }

    @Override
    public void join() throws InterruptedException {
        receiving.join();
    }

    @Override
    public @Nullable SnapshotReader getReader() {
        return received;
    }

    @Override
    public void close() {
        cancel();
    }
}
