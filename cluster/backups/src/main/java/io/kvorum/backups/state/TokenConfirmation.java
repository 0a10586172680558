package io.kvorum.backups.state;

import io.kvorum.membership.SharedRecord;
import io.kvorum.model.Sha256;
import io.kvorum.store.Store;
import java.util.List;

/** The token of which the operator has a copy away from the site. That is assumed for the first one. Thread-safe. */
public record TokenConfirmation(Store store) {
    /** @param mark the start of the token's hash; empty if no token is recorded */
    record Confirmed(String mark) {}

    /** Needs no quorum. */
    public boolean isOutdated(String token) {
        return !List.of("", mark(token)).contains(record().peek().mark());
    }

    public void assumeIfFirst(String token) {
        if (record().peek().mark().isEmpty()) {
            record().update(stored -> stored.mark().isEmpty() ? new Confirmed(mark(token)) : stored);
        }
    }

    public void confirm(String token) {
        record().update(_ -> new Confirmed(mark(token)));
    }

    private SharedRecord<Confirmed> record() {
        return BackupRecords.of(store, "token", Confirmed.class, new Confirmed(""));
    }

    /** No longer than the part that the key of the bootstrap data reveals. */
    private static String mark(String token) {
        return Sha256.hex(token).substring(0, 12);
    }
}
