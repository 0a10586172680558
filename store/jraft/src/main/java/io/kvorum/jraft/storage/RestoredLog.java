package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.kvorum.files.Directories;
import io.kvorum.jraft.transfer.StateFiles;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Creates the initial log files of a member that was restored from a backup. The log starts after the position of the restored state, so
 * a member that joins later receives a snapshot instead of entries that never existed. Stateless.
 */
public final class RestoredLog {
    private RestoredLog() {}

    /**
     * Creates and syncs the files.
     *
     * @param directory as in {@code JRaftLogConfig.folder}; must be empty or missing
     * @param only the only member of the new cluster
     * @throws LogUnusable on an I/O error
     */
    public static void create(Path directory, Member only, LogPosition position) {
        Path snapshots = directory.resolve("snapshot");
        Path snapshot = snapshots.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + position.index());
        try {
            Files.createDirectories(snapshot);
            Path mark = snapshot.resolve(StateFiles.MARK);
            StateFiles.writeMark(snapshot);
            var table = new LocalSnapshotMetaTable(new RaftOptions());
            table.setMeta(SnapshotMarker.withChecksum(SnapshotMeta.newBuilder()
                    .setLastIncludedIndex(position.index())
                    .setLastIncludedTerm(position.term())
                    .addPeers(PeerName.of(only).toString())
                    .build()));
            table.addFile(StateFiles.MARK, LocalFileMeta.getDefaultInstance());
            Path meta = snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
            if (!table.saveToFile(meta.toString())) {
                throw new IOException("the snapshot metadata was not written");
            }
            Directories.sync(mark);
            Directories.sync(meta);
            Directories.sync(snapshot);
            Directories.sync(snapshots);
            Directories.sync(directory);
        } catch (IOException e) {
            throw new LogUnusable("could not create the Raft log in %s: %s".formatted(directory, e.getMessage()), e);
        }
    }
}
