package io.kvorum.datastore;

import io.kvorum.model.Revision;
import io.kvorum.snapshot.SnapshotContent;
import io.kvorum.snapshot.SnapshotWriter;
import io.kvorum.snapshot.bbolt.SnapshotInaccessible;
import io.kvorum.snapshot.restore.RevisionJump;
import io.kvorum.snapshot.restore.SnapshotRestore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a restore of a member's own data after a membership reset. The member may have lagged, and must not reuse the revisions that
 * the lost members served. Stateless.
 */
public final class ResetCopy {
    private static final Logger LOG = LoggerFactory.getLogger(ResetCopy.class);

    private ResetCopy() {}

    /** Leaves the copy for {@link RestoreDirectories#finish}. Only logs a failure, because a full disk must not prevent the recovery. */
    public static void prepare(DatastoreSettings config, SnapshotContent content, Instant now) {
        var directories = new RestoreDirectories(config.serverDirectory(), config.agentDirectory());
        try {
            Path restoring = directories.begin();
            Path snapshot = restoring.resolve("snapshot.db");
            SnapshotWriter.write(snapshot, content);
            SnapshotRestore.into(restoring.resolve("member/state"), snapshot, new RevisionJump(Revision.ZERO, now));
            Files.delete(snapshot);
            ClusterReset.makeMember(config, restoring);
            directories.complete();
        } catch (IOException | UncheckedIOException | SnapshotInaccessible e) {
            directories.discard();
            LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to copy the datastore to a higher revision; restart the pods that watch the API");
        }
    }
}
