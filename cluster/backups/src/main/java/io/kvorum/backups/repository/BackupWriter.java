package io.kvorum.backups.repository;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * A cluster as the writer of one target. Each restore of the datastore starts a new writer. It is part of the manifest's format.
 *
 * @param id empty for a cluster that was never restored
 * @param base the writer whose history it continues
 * @param since the target's highest sequence number before its first backup
 */
public record BackupWriter(String id, String base, long since, Instant created) {
    public static final BackupWriter FIRST = new BackupWriter("", "", 0, Instant.EPOCH);

    public String describe() {
        return id.isEmpty()
                ? "the original cluster"
                : "the cluster that was restored at " + created.truncatedTo(ChronoUnit.SECONDS);
    }
}
