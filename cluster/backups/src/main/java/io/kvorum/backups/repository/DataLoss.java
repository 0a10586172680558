package io.kvorum.backups.repository;

/**
 * A volume whose data the later backups lack. Until the data is back or the operator confirms the loss, its last copy is exempt from the retention. It is part of the manifest's format.
 *
 * @param origin see {@link io.kvorum.backups.node.LocalVolume#origin}
 * @param backup has the last copy
 */
public record DataLoss(Kind kind, String claim, String origin, String backup, long bytes) {
    /** How the data was lost. */
    public enum Kind {
        SHRANK,
        REPLACED,
        VANISHED
    }

    public String id() {
        return origin + "@" + backup;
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
