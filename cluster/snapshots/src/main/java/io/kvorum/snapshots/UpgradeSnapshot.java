package io.kvorum.snapshots;

import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.catalogue.SaveOptions;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.store.StoreException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot that a server saves when it starts with a different release, before that release serves the data. Stateless. */
public final class UpgradeSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeSnapshot.class);
    static final String PREFIX = "pre-upgrade";
    static final int KEPT = 2;

    private UpgradeSnapshot() {}

    /**
     * Saves the snapshot. Logs a failure instead of throwing it, so that a full disk does not prevent startup.
     *
     * @param password the server token's password
     * @return false if it failed, so that the next start must try again
     */
    public static boolean save(
            SnapshotSettings settings, String node, String password, Supplier<PointInTimeContent> store, Instant now)
            throws InterruptedException {
        if (!settings.isScheduled()) {
            LOG.atWarn().log("no snapshot is saved before this upgrade, because of --etcd-disable-snapshots");
            return true;
        }
        try (PointInTimeContent content = store.get()) {
            SnapshotService.requireDirectory(settings, settings.directory());
            SnapshotService.rejectWithoutSpace(settings.directory(), content.sizeBytes(), settings.isCompressed());
            var catalogue = new SnapshotCatalogue(settings.directory());
            var order = new SaveOptions(
                    PREFIX, node, settings.isCompressed(), Snapshots.tokenHash(password), settings.isForS3());
            SavedSnapshot saved = catalogue.save(order, content, now, (_, _) -> {});
            LOG.atInfo().addKeyValue("file", saved.file()).log("saved a snapshot before the upgrade");
            SnapshotService.warnIfStale(saved);
            catalogue.prune(new Retention(PREFIX, node, KEPT).after(saved.name()));
            return true;
        } catch (SnapshotOperationFailed
                | SnapshotInaccessible
                | SnapshotDamaged
                | StoreException
                | UncheckedIOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("stopped while saving the snapshot");
            }
            LOG.atError()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to save a snapshot before the upgrade; save one before you upgrade further servers");
            return false;
        }
    }
}
