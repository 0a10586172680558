package io.kvorum.backups.state;

import io.kvorum.backups.repository.DataLoss;
import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;
import java.util.List;
import java.util.stream.Stream;

/** The IDs of the data losses that the operator has confirmed as intended, newest first. */
public record ConfirmedLosses(List<String> ids) {
    private static final int MAX_IDS = 1000;

    public static SharedRecord<ConfirmedLosses> in(Store store) {
        return BackupRecords.of(store, "confirmed-losses", ConfirmedLosses.class, new ConfirmedLosses(List.of()));
    }

    public ConfirmedLosses with(List<DataLoss> losses) {
        return new ConfirmedLosses(Stream.concat(losses.stream().map(DataLoss::id), ids.stream())
                .distinct()
                .limit(MAX_IDS)
                .toList());
    }
}
