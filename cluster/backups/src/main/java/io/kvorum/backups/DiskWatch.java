package io.kvorum.backups;

import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.storage.BackupTarget;
import java.io.IOException;

/** Notices that other files fill the disk on which this server stores backups. It costs one system call until then. Not thread-safe. */
final class DiskWatch {
    private final BackupContext context;
    private final ClusterLock lock;

    /** Measuring runs restic, so its result holds until the next backup. */
    private long measuredSequence = -1;

    private long expendableBytes;

    DiskWatch(BackupContext context, ClusterLock lock) {
        this.context = context;
        this.lock = lock;
    }

    void check() throws IOException, InterruptedException {
        if (!context.targets().isOwnDiskTight() || !lock.isIdle()) {
            return;
        }
        long sequence = context.state(BackupTarget.PEERS).peek().sequence();
        if (context.targets().ownShare().toFree(sequence == measuredSequence ? expendableBytes : Long.MAX_VALUE) > 0) {
            expendableBytes = lock.call(_ -> {}, () -> new PeerSpace(context, _ -> {}).relieveOwnDisk());
            measuredSequence = sequence;
        }
    }
}
