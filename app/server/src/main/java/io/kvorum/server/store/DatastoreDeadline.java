package io.kvorum.server.store;

import io.kvorum.model.OperatorError;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Limits the retries of a startup step that needs the datastore. Not thread-safe. */
final class DatastoreDeadline {
    /** This host may boot before the database host. */
    private static final Duration CONTACT_LIMIT = Duration.ofMinutes(5);
    /** Another server may be migrating a large table, with up to three statements that may take an hour each. */
    private static final Duration LOCK_LIMIT = Duration.ofHours(3);

    private final String datastore;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private long contactNanos;

    DatastoreDeadline(String datastore, LongSupplier nanoTime) {
        this.datastore = datastore;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.contactNanos = startNanos;
    }

    /** Records that the database responded with a lock timeout. Throws if the wait is over. */
    void schemaLocked(String reason) {
        contactNanos = nanoTime.getAsLong();
        if (contactNanos - startNanos > LOCK_LIMIT.toNanos()) {
            throw new OperatorError(
                    "%s has been locked for %d hours: %s".formatted(datastore, LOCK_LIMIT.toHours(), reason));
        }
    }

    /** Throws if the datastore has been unavailable for too long. */
    void unavailable(String reason) {
        if (nanoTime.getAsLong() - contactNanos > CONTACT_LIMIT.toNanos()) {
            throw new OperatorError(
                    "%s has not responded for %d s: %s".formatted(datastore, CONTACT_LIMIT.toSeconds(), reason));
        }
    }
}
