package io.kvorum.membership;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the running API servers. As upstream does, each keeps its address in a key with a lease, which expires when the server fails. A
 * background task renews the lease. Thread-safe.
 */
final class ApiServerLeases implements ApiServerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServerLeases.class);
    /** The prefix of the keys, which is followed by an address. */
    static final String PREFIX = "/registry/masterleases/";

    private static final long TTL_SECONDS = 15;
    private static final Duration RENEW_EVERY = Duration.ofSeconds(5);

    private final EmbeddedStore store;
    private final String address;
    private final LeaseId lease;
    private final BackgroundTask task;
    /** True if this server's key has been written. A lease may have been granted although its key could not be written. */
    private boolean isAnnounced;

    ApiServerLeases(EmbeddedStore store, String address, RandomGenerator random) {
        this.store = store;
        this.address = address;
        this.lease = new LeaseId(random.nextLong(1, Long.MAX_VALUE));
        this.task = BackgroundTask.named("api-server-lease")
                .every(RENEW_EVERY)
                .expecting(StoreException.class)
                .uninterruptible()
                .start(this::renew);
    }

    private void renew() {
        try {
            store.leases().keepAlive(lease);
        } catch (StoreException.LeaseNotFound none) {
            isAnnounced = false;
            store.leases().grant(lease, TTL_SECONDS, AuthCheck.ANYONE);
        }
        if (!isAnnounced) {
            var put = new Operation.Put(Key.of(PREFIX + address), Bytes.utf8(document()), lease, false, false, false);
            store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
            isAnnounced = true;
        }
    }

    private String document() {
        return """
                {"kind":"Endpoints","apiVersion":"v1","metadata":{},"subsets":[{"addresses":[{"ip":"%s"}]}]}""".formatted(address);
    }

    @Override
    public List<String> all() {
        var range = new Operation.Range(KeyRange.prefix(Key.of(PREFIX)));
        try {
            List<String> found = store.range(range, Consistency.SERIALIZABLE).answer().items().stream()
                    // a key without a lease was migrated from another datastore, and never expires
                    .filter(item -> !item.lease().equals(LeaseId.NONE))
                    .map(item -> item.key().bytes().utf8().substring(PREFIX.length()))
                    .toList();
            return found.contains(address)
                    ? found
                    : java.util.stream.Stream.concat(found.stream(), java.util.stream.Stream.of(address))
                            .toList();
        } catch (StoreException e) {
            return List.of(address);
        }
    }

    /** A graceful shutdown removes the address immediately. */
    @Override
    public void close() {
        task.cancel();
        try {
            store.leases().revoke(lease, AuthCheck.ANYONE);
        } catch (StoreException e) {
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to delete the API server identity lease; it will expire");
        }
    }
}
