package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.google.protobuf.UnknownFieldSet;
import io.kvorum.files.Directories;
import io.kvorum.jraft.transfer.StateFiles;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.MemberDamaged;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/** The verified metadata of a member's newest Raft snapshot. */
record SnapshotMarker(Path directory, SnapshotMeta meta) {
    /** @throws MemberDamaged if the newest snapshot has no valid metadata */
    static Optional<SnapshotMarker> newest(Path snapshots) throws IOException {
        return Directories.names(snapshots).stream()
                .filter(name -> name.startsWith(Snapshot.JRAFT_SNAPSHOT_PREFIX))
                .max(Comparator.comparingLong(SnapshotMarker::indexOf))
                .map(name -> read(snapshots.resolve(name), indexOf(name)));
    }

    private static long indexOf(String name) {
        return Long.parseLong(name.substring(Snapshot.JRAFT_SNAPSHOT_PREFIX.length()));
    }

    private static SnapshotMarker read(Path directory, long index) {
        Path file = directory.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
        LocalSnapshotPbMeta content = MessageFile.read(file, LocalSnapshotPbMeta.parser());
        SnapshotMeta meta = content.getMeta();
        if (meta.getLastIncludedIndex() != index
                || !content.getUnknownFields().asMap().isEmpty()) {
            throw new MemberDamaged(file, "it does not describe the snapshot of entry " + index);
        }
        MessageFile.verify(file, meta, withChecksum(meta).getUnknownFields());
        return new SnapshotMarker(directory, meta);
    }

    static SnapshotMeta withChecksum(SnapshotMeta meta) {
        SnapshotMeta.Builder plain = meta.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        return plain.setUnknownFields(MessageFile.checksum(plain.build().toByteArray()))
                .build();
    }

    long index() {
        return meta().getLastIncludedIndex();
    }

    /** Checks that a state that is older than this snapshot can be replaced by a copy that was received with it. */
    void checkState(LogPosition applied, Path stateFile) {
        if (applied.index() < index() && !StateFiles.hasState(directory)) {
            throw new MemberDamaged(
                    stateFile,
                    "the Raft log starts after entry %d, but the state ends with entry %d: its data was lost or replaced by an older copy"
                            .formatted(index(), applied.index()));
        }
    }
}
