package io.kvorum.restic.job;

import java.util.UUID;

/**
 * The identity of a volume's directory, and how far its data has advanced.
 *
 * @param id random for each directory that a backup finds without one, so a restored directory is never taken for the original
 * @param backups the number of backups that have read the directory
 */
public record DataPosition(String id, long backups) {
    /** Validates the fields, because a node writes them. */
    public DataPosition {
        if (!id.matches("[0-9a-f-]{36}") || backups < 0) {
            throw new IllegalArgumentException("invalid data position");
        }
    }

    public static DataPosition create() {
        return new DataPosition(UUID.randomUUID().toString(), 0);
    }

    public DataPosition next() {
        return new DataPosition(id, backups + 1);
    }

    /** Returns true if this is the directory that was saved, at that time or later. */
    public boolean continues(DataPosition saved) {
        return id.equals(saved.id) && backups >= saved.backups;
    }
}
