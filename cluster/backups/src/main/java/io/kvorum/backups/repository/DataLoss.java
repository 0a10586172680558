package io.kvorum.backups.repository;

/**
 * A volume whose data the later backups lack. While the loss is open, its last copy is exempt from the retention. It is part of the manifest's format.
 *
 * @param origin see {@link io.kvorum.backups.node.LocalVolume#origin}
 * @param backup has the last copy
 * @param isOpen false once the data is back, or the operator has confirmed the loss
 */
public record DataLoss(Kind kind, String claim, String origin, String backup, long bytes, boolean isOpen) {
    /** How the data was lost. */
    public enum Kind {
        SHRANK,
        REPLACED,
        VANISHED
    }

    public String id() {
        return origin + "@" + backup;
    }

    DataLoss closed() {
        return new DataLoss(kind, claim, origin, backup, bytes, false);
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
