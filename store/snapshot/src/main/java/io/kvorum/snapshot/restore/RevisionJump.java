package io.kvorum.snapshot.restore;

import io.kvorum.engine.state.StoredRevision;
import io.kvorum.model.Revision;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * Chooses the first revision of a restored cluster, above every revision that a client may have seen. The replaced store may be lost, so
 * the clock also sets a minimum, which grows faster than a cluster can write.
 *
 * @param replaced the newest revision of the store that the restore replaces; zero if it is unknown
 */
public record RevisionJump(Revision replaced, Instant now) {
    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");
    private static final long REVISIONS_PER_MILLISECOND = 1000;

    /** Limits the effect of a wrong clock. Revisions stay below 2^53, so that clients can hold them in floating-point numbers. */
    private static final Duration MAX_AGE = Duration.ofDays(100 * 365);

    /** @param dataDirectory the state that the restore replaces, which may be missing or damaged */
    public static RevisionJump replacing(Path dataDirectory, Instant now) {
        return new RevisionJump(StoredRevision.read(dataDirectory).orElse(Revision.ZERO), now);
    }

    /** Returns the revision at which a snapshot of the given revision starts. */
    public Revision from(Revision snapshot) {
        long millis = Duration.between(EPOCH, now).toMillis();
        long known = Math.max(snapshot.value(), replaced.value()) + Revision.RESTORE_JUMP;
        // Two hosts with wrong clocks cannot order their restores, but they start far apart.
        long offset = Math.floorMod(millis, 1_000_000) * 100_000L;
        long ofClock = Math.clamp(millis, 0, MAX_AGE.toMillis()) * REVISIONS_PER_MILLISECOND;
        return new Revision(Math.max(known, ofClock) + (millis < 0 || millis > MAX_AGE.toMillis() ? offset : 0));
    }
}
