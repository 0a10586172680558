package io.kvorum.backups.state;

import io.kvorum.backups.repository.DataLoss;
import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data losses that a restore has ended, newest first. A target's manifests name such a loss, and protect its last copy, until a backup
 * has the data again.
 */
public record RestoredLosses(List<Entry> entries) {
    private static final int MAX_ENTRIES = 1000;

    /** @param time the end of the restore */
    public record Entry(String id, Instant time) {}

    public static SharedRecord<RestoredLosses> in(Store store) {
        return BackupRecords.of(store, "restored-losses", RestoredLosses.class, new RestoredLosses(List.of()));
    }

    public RestoredLosses with(List<DataLoss> losses, Instant now) {
        return new RestoredLosses(Stream.concat(
                        losses.stream().map(loss -> new Entry(loss.id(), now)), entries.stream())
                .distinct()
                .limit(MAX_ENTRIES)
                .toList());
    }

    /** Returns true if the data was restored after the backup of that time began. A later backup decides again. */
    public boolean hasEnded(DataLoss loss, Instant backup) {
        return entries.stream().anyMatch(each -> each.id().equals(loss.id()) && !backup.isAfter(each.time()));
    }
}
