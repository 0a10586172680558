package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import io.kvorum.jraft.log.DiskFullListener;
import java.io.IOException;

/** A snapshot that is being written. Waits when the disk is full, because JRaft would stop the member. Not thread-safe. */
final class SnapshotFiles extends LocalSnapshotWriter {
    private final DiskFullListener space;

    SnapshotFiles(String directory, LocalSnapshotStorage storage, RaftOptions options, DiskFullListener space) {
        super(directory, storage, options);
        this.space = space;
    }

    @Override
    public boolean saveMeta(SnapshotMeta meta) {
        return super.saveMeta(SnapshotMarker.withChecksum(meta));
    }

    @Override
    public boolean sync() throws IOException {
        return space.retry(super::sync);
    }
}
