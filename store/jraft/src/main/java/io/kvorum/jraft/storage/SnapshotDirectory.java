package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import io.kvorum.jraft.transfer.IncomingState;
import io.kvorum.jraft.transfer.LeaderFiles;
import io.kvorum.jraft.transfer.OutgoingState;
import io.kvorum.jraft.transfer.SentSnapshot;
import io.kvorum.jraft.transfer.SnapshotDownload;
import io.kvorum.jraft.wire.PeerClient;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's snapshot storage. The state machine persists its own state, so a local snapshot is only a marker that allows truncating the
 * log. The state is copied only when another member needs it ({@link OutgoingState}). That copy may be newer than the marker, so the
 * member that loads the copy skips the entries that the copy already includes. Called by JRaft's threads.
 */
public final class SnapshotDirectory extends LocalSnapshotStorage {
    private final RaftOptions options;
    private final DiskSpaceGuard space;
    private final Transfers transfers;

    public record Transfers(Endpoint self, OutgoingState outgoing, IncomingState incoming) {}

    SnapshotDirectory(String path, RaftOptions options, DiskSpaceGuard space, Transfers transfers) {
        super(path, "", options);
        this.options = options;
        this.space = space;
        this.transfers = transfers;
    }

    @Override
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        SnapshotWriter made = super.create(fromEmpty);
        if (made == null) {
            return null;
        }
        var files = new SnapshotFiles(made.getPath(), this, options, space);
        return files.init(null) ? files : null;
    }

    /** Starts downloading the leader's snapshot. Must not block. */
    @Override
    public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions how) {
        var client = (PeerClient) ((AbstractClientService) how.getRaftClientService()).getRpcClient();
        var download = new SnapshotDownload(new LeaderFiles(client, uri), transfers.incoming(), this);
        download.start();
        return download;
    }

    @Override
    public @Nullable SnapshotReader open() {
        SnapshotReader opened = super.open();
        return opened == null ? null : new SentSnapshot(opened, transfers.outgoing(), transfers.self());
    }
}
