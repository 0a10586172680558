package io.kvorum.backups.repository;

import java.time.Duration;
import java.time.Instant;

/**
 * A volume whose data the later backups lack. Until the data is back or the operator confirms the loss, its last copy is exempt from the retention. It is part of the manifest's format.
 *
 * @param origin see {@link io.kvorum.backups.node.LocalVolume#origin}
 * @param backup has the last copy
 * @param noticed the time of the backup that found the loss, in epoch seconds; 0 if release 1.1 has recorded it
 */
public record DataLoss(Kind kind, String claim, String origin, String backup, long bytes, long noticed) {
    private static final Duration GRACE_PERIOD = Duration.ofDays(14);

    /** How the data was lost. */
    public enum Kind {
        SHRANK,
        REPLACED,
        VANISHED
    }

    public String id() {
        return origin + "@" + backup;
    }

    /** Returns true if the grace period has ended, after which the last copy may give way in the default target. */
    public boolean hasLapsed(Instant now) {
        return noticed != 0 && now.getEpochSecond() - noticed >= GRACE_PERIOD.toSeconds();
    }

    /** Returns true if a volume of this size has not shrunk sharply since the last copy. */
    public boolean isMadeUpBy(long size) {
        return !DataLosses.hasShrunk(bytes, size);
    }

    public String describe() {
        return "%s %s (its last copy, of %d KiB, is in %s)"
                .formatted(
                        claim,
                        switch (kind) {
                            case SHRANK -> "has shrunk sharply";
                            case REPLACED -> "has a new volume";
                            case VANISHED -> "was deleted";
                        },
                        bytes >> 10,
                        backup);
    }
}
