package io.kvorum.certificates;

import io.kvorum.http.client.ServerJson;
import io.kvorum.membership.SharedRecord;
import io.kvorum.model.Sha256;
import io.kvorum.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The token of which the operator has a copy away from the site: one that the operator has supplied or confirmed. Thread-safe. */
public record TokenConfirmation(Store store) {
    public static final String KEY = "/kvorum/backup/token";

    /**
     * @param mark the start of the token's hash; empty if no token is kept
     * @param isSettled false while the origin of the cluster's token is unknown. Release 1.1 has then only assumed a copy.
     */
    record Confirmed(String mark, boolean isSettled) {}

    /** Needs no quorum. */
    public boolean isKept(String token) {
        return record().peek().equals(kept(token));
    }

    /** Returns true if the operator's copy is that of an earlier token. Needs no quorum. */
    public boolean isOutdated(String token) {
        return !List.of("", mark(token)).contains(record().peek().mark());
    }

    /**
     * Records the origin of the token, once for each cluster. A token that appears in a configuration later was copied within the site.
     *
     * @param isSupplied true if the server that has created the cluster is configured with the token
     */
    public void settle(String token, boolean isSupplied) {
        if (!record().peek().isSettled()) {
            record().update(stored -> {
                if (stored.isSettled() || !List.of("", mark(token)).contains(stored.mark())) {
                    return new Confirmed(stored.mark(), true);
                }
                return isSupplied ? kept(token) : new Confirmed("", true);
            });
        }
    }

    public void confirm(String token) {
        record().update(_ -> kept(token));
    }

    /** Returns the value of {@link #KEY} for a cluster that is restored with a supplied token. */
    public static String confirmedValue(String token) {
        return new String(ServerJson.write(kept(token)), StandardCharsets.UTF_8);
    }

    private SharedRecord<Confirmed> record() {
        return new SharedRecord<>(store, KEY, Confirmed.class, new Confirmed("", false));
    }

    private static Confirmed kept(String token) {
        return new Confirmed(mark(token), true);
    }

    /** No longer than the part that the key of the bootstrap data reveals. */
    private static String mark(String token) {
        return Sha256.hex(token).substring(0, 12);
    }
}
