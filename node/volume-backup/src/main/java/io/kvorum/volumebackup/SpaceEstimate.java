package io.kvorum.volumebackup;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.restic.job.NodeJob;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** Measures the space that a volume needs in a full target, so that the server deletes old backups only if that helps. Stateless. */
final class SpaceEstimate {
    /** For the index, the metadata, and the changes until the next attempt. */
    private static final int MARGIN_PERCENT = 5;

    private static final long MARGIN_BYTES = 1 << 20;

    private SpaceEstimate() {}

    /** Returns 0 if the measurement fails. */
    static long neededBytes(JobContext context, NodeJob.Item item, Runnable deadline) throws InterruptedException {
        var added = new AtomicLong();
        try {
            context.restic(item)
                    .command("backup", "/volume", "--dry-run", "--no-lock", "--no-scan", "--group-by=paths")
                    .confinedTo(context.directory(item), false)
                    .checking(deadline)
                    .onMessage(message ->
                            added.addAndGet(message.path("data_added_packed").asLong(0)))
                    .run();
        } catch (IOException | EnvironmentFailed _) {
            // restic also reports the total if files have vanished meanwhile.
        }
        return added.get() == 0 ? 0 : added.get() + added.get() / 100 * MARGIN_PERCENT + MARGIN_BYTES;
    }
}
