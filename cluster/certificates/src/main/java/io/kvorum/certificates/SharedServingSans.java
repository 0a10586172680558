package io.kvorum.certificates;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.ApiServerNames;
import io.kvorum.pki.PkiException;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.JoinClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the additional SANs of the API server certificate through the store, because a load balancer may route a client to any server.
 * A background task polls for new ones. Thread-safe.
 */
public final class SharedServingSans implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedServingSans.class);
    private static final String PREFIX = "/kvorum/serving-names/";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final Store store;
    private final ServingCertificate certificate;
    private final BackgroundTask task;

    SharedServingSans(Store store, ServingCertificate certificate) {
        this.store = store;
        this.certificate = certificate;
        this.task = BackgroundTask.named("shared-sans")
                .every(POLL_INTERVAL)
                .expecting(StoreException.class, UncheckedIOException.class, PkiException.class)
                .uninterruptible()
                .start(this::poll);
    }

    void poll() {
        var all = new Operation.Range(KeyRange.prefix(Key.of(PREFIX)));
        store.range(all, Consistency.SERIALIZABLE)
                .answer()
                .items()
                .forEach(item -> certificate.learn(
                        ApiServerNames.canonical(item.key().bytes().utf8().substring(PREFIX.length())),
                        decode(item.value())));
    }

    private static Bytes encode(JoinClient client) {
        return Bytes.utf8("%s %s %s".formatted(client.isTrusted(), client.address(), client.id()));
    }

    private static JoinClient decode(Bytes value) {
        String[] fields = value.utf8().split(" ", 3);
        return fields.length == 3
                ? new JoinClient(fields[2], fields[1], Boolean.parseBoolean(fields[0]))
                : ServingCertificate.UNKNOWN;
    }

    /** Records that a client with a valid token used this name or address. */
    void learn(String name, JoinClient client) {
        String host = ApiServerNames.canonical(name);
        if (!certificate.learn(host, client)) {
            return;
        }
        Key key = Key.of(PREFIX + host);
        try {
            store.txn(new Operation.Txn(
                    client.isTrusted() ? List.of() : List.of(Compare.isMissing(key)),
                    List.of(new Operation.Put(key, encode(client))),
                    List.of()));
        } catch (StoreException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to share a SAN with the other servers");
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
