package io.kvorum.backups.repository;

import io.kvorum.backups.storage.DiskShare;
import io.kvorum.backups.storage.Location;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.Optional;

/**
 * A volume's repository on a server's disk, for one backup. Once a file does not fit, it counts and discards all further ones, and then
 * rejects the snapshot. So the need for space is known before any older backup gives way. Thread-safe.
 */
final class MeasuredUploads extends Subtree {
    /** restic needs a lock also to measure a volume. Further ones count as data. */
    private static final int FREE_LOCKS = 200;

    private static final int MAX_LOCK_BYTES = 4096;

    private final SavedVolume volume;
    private final String server;
    private final long ceilingBytes;
    private final SpaceShares shares;
    private final Shortages shortages;

    private boolean isMeasuring;
    private int locks;
    /** Both count since the last snapshot. */
    private long storedBytes;

    private long discardedBytes;

    /** @throws BackupFailed if the volume is not even measured */
    MeasuredUploads(
            RepositoryFiles files, SavedVolume volume, Location location, SpaceShares shares, Shortages shortages) {
        super(files, "");
        DiskShare share = Objects.requireNonNull(location.share());
        this.volume = volume;
        this.server = location.server();
        this.ceilingBytes = share.usedBytes() + share.spareBytes();
        this.shares = shares;
        this.shortages = shortages;
        Optional<Misfit> misfit = shortages.known(volume.name()).filter(known -> known.bytes() > share.spareBytes());
        this.isMeasuring = misfit.isPresent();
        if (isMeasuring && shortages.isSkipped(volume.name())) {
            throw Shortages.failure(volume, server, misfit.orElseThrow().bytes());
        }
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        if (admits(name, length)) {
            super.write(name, length, content);
        } else {
            content.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** No index is admitted after a pack was discarded, so none names missing data. */
    private synchronized boolean admits(String name, long length) {
        if (name.startsWith("locks/") && length <= MAX_LOCK_BYTES && locks++ < FREE_LOCKS) {
            return true;
        }
        boolean isSnapshot = name.startsWith("snapshots/");
        isMeasuring = isMeasuring || !shares.tryCharge(volume, length);
        if (!isMeasuring) {
            storedBytes = isSnapshot ? 0 : storedBytes + length;
            return true;
        }
        discardedBytes += length;
        long bytes = storedBytes + discardedBytes;
        shortages.record(new Shortages.Shortage(
                volume.name(), server, bytes, shares.reservedForOthers(volume, discardedBytes), storedBytes > 0));
        if (isSnapshot || bytes > ceilingBytes) {
            throw Shortages.failure(volume, server, bytes);
        }
        return false;
    }
}
