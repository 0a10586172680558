package io.kvorum.snapshots;

import io.kvorum.model.task.Threads;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the newest snapshot that this server saved with a quorum. The directory can be on an unresponsive network file system, so a slow
 * listing continues in the background and the caller gets the previous result. Thread-safe.
 */
final class NewestSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(NewestSnapshot.class);

    private final SnapshotCatalogue catalogue;
    private final String node;
    private final Duration timeout;
    private volatile Optional<SavedSnapshot> newest = Optional.empty();
    private @Nullable Thread listing;

    NewestSnapshot(SnapshotCatalogue catalogue, String node, Duration timeout) {
        this.timeout = timeout;
        this.catalogue = catalogue;
        this.node = node;
    }

    Optional<SavedSnapshot> find() {
        try {
            refresh().join(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return newest;
    }

    /** Starts a listing unless one is in progress. A blocked file operation would occupy the carrier of a virtual thread. */
    synchronized Thread refresh() {
        if (listing == null || !listing.isAlive()) {
            listing = Threads.startPlatform("snapshot-list", this::list);
        }
        return listing;
    }

    private void list() {
        Optional<SavedSnapshot> found = Optional.empty();
        try {
            found = catalogue.list().stream()
                    .filter(each -> each.particulars()
                            .filter(details -> details.node().equals(node))
                            .isPresent())
                    .filter(each -> !each.isStale())
                    .reduce((earlier, later) -> later);
        } catch (SnapshotInaccessible e) {
            LOG.atDebug().setCause(e).log("failed to list the snapshots");
        }
        newest = found;
    }
}
