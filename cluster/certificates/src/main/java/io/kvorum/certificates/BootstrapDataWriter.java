package io.kvorum.certificates;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.BootstrapFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the bootstrap data (the cluster's CAs and keys) in the store, encrypted with the server token, so that a restore needs only a
 * snapshot and the token. Writes once, in the background, as soon as the store accepts writes.
 */
public final class BootstrapDataWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapDataWriter.class);
    private static final Duration RETRY = Duration.ofSeconds(1);
    /** Each token has a separate store key. */
    private static final KeyRange EVERY_TOKEN = KeyRange.prefix(Key.of("/bootstrap/"));

    private final Store store;
    private final BootstrapFiles files;
    private final Supplier<String> password;
    private final BackgroundTask task;

    BootstrapDataWriter(Store store, BootstrapFiles files, Supplier<String> password) {
        this.store = store;
        this.files = files;
        this.password = password;
        this.task = BackgroundTask.named("bootstrap-data")
                .untilSuccess()
                .backoff(RETRY, RETRY)
                .expecting(StoreException.class, IOException.class, UncheckedIOException.class)
                .uninterruptible()
                .start(this::write);
    }

    private void write() throws IOException {
        String secret = password.get();
        if (!keysIn(store).isEmpty() || !putFirst(store, secret, files.read())) {
            warnUnless(keysIn(store).contains(Key.of(BootstrapCipher.storageKey(secret))));
        }
    }

    /** The store keys of the bootstrap data; empty before the cluster exists. */
    static List<Key> keysIn(Store store) {
        return store.range(new Operation.Range(EVERY_TOKEN), Consistency.LINEARIZABLE).answer().items().stream()
                .map(KeyValue::key)
                .toList();
    }

    /**
     * Writes the bootstrap data unless the store already has bootstrap data under any token, because a second write would create a
     * second cluster.
     *
     * @return false if the store already has bootstrap data
     */
    static boolean putFirst(Store store, String password, byte[] keys) {
        var isNone = new Compare.OfNumber(EVERY_TOKEN, Compare.Target.VERSION, Compare.Relation.EQUAL, 0);
        var put = new Operation.Put(
                Key.of(BootstrapCipher.storageKey(password)), Bytes.utf8(BootstrapCipher.encrypt(password, keys)));
        return store.txn(new Operation.Txn(List.of(isNone), List.of(put), List.of()))
                .answer()
                .succeeded();
    }

    private static void warnUnless(boolean isOurs) {
        if (!isOurs) {
            LOG.atWarn()
                    .log(
                            "the server token was rotated while this server was down; copy server/token from another server "
                                    + "and restart");
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
