package io.kvorum.backups.repository;

import java.time.Instant;

/**
 * A cluster as the writer of one target. Each restore of the datastore starts a new writer. It is part of the manifest's format.
 *
 * @param id empty for a cluster that was never restored
 * @param base the writer whose history it continues
 * @param since the target's highest sequence number before its first backup
 */
public record BackupWriter(String id, String base, long since, Instant created) {
    public static final BackupWriter FIRST = new BackupWriter("", "", 0, Instant.EPOCH);
}
