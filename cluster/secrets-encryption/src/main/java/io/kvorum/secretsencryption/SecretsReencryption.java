package io.kvorum.secretsencryption;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites, one at a time, every Secret that is not stored with the active key, unless it was modified concurrently. Bypasses the API
 * server, which skips unchanged objects. Can be interrupted at any point and run again. Not thread-safe.
 */
final class SecretsReencryption {
    private static final Logger LOG = LoggerFactory.getLogger(SecretsReencryption.class);
    /** The number of keys per page. Values are read one by one, because each may be a megabyte. */
    private static final long PAGE = 500;

    private static final int SAY_EVERY = 1000;
    private static final int TRIES = 50;

    private final Store store;
    private final SecretsAtRest secrets;
    private final BooleanSupplier isStopping;
    private long written;
    private long closed;
    private String firstClosed = "";

    SecretsReencryption(Store store, SecretsAtRest secrets, BooleanSupplier isStopping) {
        this.store = store;
        this.secrets = secrets;
        this.isStopping = isStopping;
    }

    /**
     * Rewrites the stale Secrets until a pass finds none. After the initial read barrier, all other writes use the active key, because
     * they compare the encryption state. So the first pass finds every stale Secret, and the next pass verifies that none remains.
     *
     * @return the number of Secrets rewritten
     * @throws KeyChangeRejected if the state changed concurrently, or a Secret cannot be decrypted
     */
    long run(EncryptionState by) {
        store.readBarrier();
        long before;
        do {
            before = written;
            closed = 0;
            pass(by);
        } while (written != before);
        if (closed > 0) {
            throw new KeyChangeRejected(
                    ("no key of this cluster can decrypt %d Secrets, such as %s; no key was removed. Delete these "
                                    + "Secrets, then run the command again")
                            .formatted(closed, firstClosed));
        }
        LOG.atInfo().addKeyValue("count", written).log("re-encrypted the Secrets");
        return written;
    }

    private void pass(EncryptionState by) {
        Bytes end = Objects.requireNonNull(
                KeyRange.prefix(new Key(SecretsAtRest.SECRETS)).end());
        Bytes from = SecretsAtRest.SECRETS;
        while (true) {
            List<KeyValue> page = store.range(names(KeyRange.between(from, end)), Consistency.SERIALIZABLE)
                    .answer()
                    .items();
            page.forEach(item -> rewrite(item.key(), by));
            if (page.size() < PAGE) {
                return;
            }
            from = page.getLast().key().bytes().concat(Bytes.wrap(new byte[] {0}));
        }
    }

    private static Operation.Range names(KeyRange range) {
        return new Operation.Range(
                range,
                Revision.ZERO,
                PAGE,
                Operation.SortOrder.NONE,
                Operation.SortTarget.KEY,
                true,
                false,
                Operation.RevisionFilter.NONE);
    }

    private void rewrite(Key key, EncryptionState by) {
        for (int tries = 1; tries <= TRIES; tries++) {
            if (isStopping.getAsBoolean()) {
                throw new KeyChangeRejected("this server is shutting down; run the command again");
            }
            Optional<KeyValue> found = find(key);
            if (found.isEmpty() || by.configuration().isUpToDate(found.get().value())) {
                return;
            }
            Optional<Bytes> plain = secrets.opened(found.get().value());
            if (plain.isEmpty()) {
                closed++;
                firstClosed = key.toString();
                return;
            }
            if (replace(found.get(), secrets.sealed(plain.get()), by)) {
                if (++written % SAY_EVERY == 0) {
                    LOG.atInfo().addKeyValue("count", written).log("re-encrypting Secrets");
                }
                return;
            }
            if (!by.revision().equals(secrets.state().revision())) {
                throw new KeyChangeRejected(
                        "the encryption keys were modified concurrently; see secrets-encrypt status");
            }
        }
        throw new KeyChangeRejected("%s keeps being modified; run the command again".formatted(key));
    }

    private Optional<KeyValue> find(Key key) {
        return store
                .range(new Operation.Range(KeyRange.single(key)), Consistency.SERIALIZABLE)
                .answer()
                .items()
                .stream()
                .findFirst();
    }

    private boolean replace(KeyValue found, Bytes value, EncryptionState by) {
        var answered = store.txn(new Operation.Txn(
                List.of(Compare.isModifiedAt(found.key(), found.modified()), SecretsAtRest.isInForce(by)),
                List.of(new Operation.Put(found.key(), value)),
                List.of()));
        if (!answered.answer().succeeded()) {
            secrets.look(Consistency.LINEARIZABLE);
        }
        return answered.answer().succeeded();
    }
}
