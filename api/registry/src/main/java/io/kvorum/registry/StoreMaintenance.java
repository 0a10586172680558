package io.kvorum.registry;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.registry.cache.UnreadableValue;
import io.kvorum.registry.request.RegistryConfiguration;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.StoredValue;
import io.kvorum.store.Fence;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Periodic maintenance on the leader: compacts history and deletes expired Events. Call {@link #start} and {@link #close}
 * once each.
 */
final class StoreMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMaintenance.class);
    private static final KeyRange EVENTS = KeyRange.prefix(Key.of("/registry/events/"));

    private final Store store;
    private final InstantSource clock;
    private final RegistryConfiguration configuration;
    private final BackgroundTask compactionTask;
    private final BackgroundTask eventExpiryTask;
    private volatile @Nullable Fence fence;
    private Revision reachedLastTime = Revision.ZERO;

    StoreMaintenance(Store store, InstantSource clock, RegistryConfiguration configuration) {
        this.store = store;
        this.clock = clock;
        this.configuration = configuration;
        this.compactionTask =
                periodic("history-compaction", configuration.history()).build(this::compactHistory);
        this.eventExpiryTask =
                periodic("event-expiry", expiryInterval(configuration)).build(this::expireEvents);
    }

    /** A short lifetime shortens the interval, down to a limit, because each run reads all Events. */
    private static Duration expiryInterval(RegistryConfiguration configuration) {
        Duration lifetime = configuration.eventLifetime();
        return lifetime.isPositive()
                ? Collections.min(
                        List.of(configuration.history(), Collections.max(List.of(lifetime, Duration.ofSeconds(10)))))
                : configuration.history();
    }

    private static BackgroundTask.Builder periodic(String name, Duration interval) {
        return BackgroundTask.named(name)
                .after(interval)
                .every(interval)
                .backoff(Duration.ofSeconds(5), interval)
                .deadline(Duration.ofMinutes(30))
                .expecting(StoreException.class)
                .uninterruptible();
    }

    void start() {
        lead();
        compactionTask.start();
        eventExpiryTask.start();
    }

    /** Subscribes to leadership changes. */
    void lead() {
        store.onLeadership(term -> fence = term);
    }

    @Override
    public void close() {
        compactionTask.cancel();
        eventExpiryTask.cancel();
    }

    /** Compacts up to the revision of the last successful run, so that a retry does not shorten the history. */
    void compactHistory() {
        Revision reached = store.status().revision();
        if (fence != null && store.status().compacted().isBefore(reachedLastTime)) {
            store.compact(reachedLastTime);
            LOG.atDebug().addKeyValue("revision", reachedLastTime).log("history compacted");
        }
        reachedLastTime = reached;
    }

    /** Deletes the expired Events now, if this server is the leader. Thread-safe. */
    void expireEvents() {
        Fence term = fence;
        if (term != null && configuration.eventLifetime().isPositive()) {
            expireEvents(term);
        }
    }

    private void expireEvents(Fence term) {
        Instant oldest = clock.instant().minus(configuration.eventLifetime());
        for (KeyValue item : new KeyScan(store, EVENTS, Revision.ZERO)) {
            if (lastSeen(item).isBefore(oldest)) {
                delete(item, term);
            }
        }
    }

    private void delete(KeyValue item, Fence term) {
        store.txn(
                new Operation.Txn(
                        List.of(Compare.isModifiedAt(item.key(), item.modified())),
                        List.of(new Operation.DeleteRange(KeyRange.single(item.key()), false)),
                        List.of()),
                term);
    }

    /** Returns the latest timestamp in an Event. An Event that is unreadable or has no timestamp never expires. */
    private Instant lastSeen(KeyValue item) {
        ObjectNode event;
        try {
            event = ObjectFormat.parse(StoredValue.toJson(item, configuration.seal()));
        } catch (UnreadableValue e) {
            return Instant.MAX;
        }
        Instant latest = Instant.MIN;
        for (String text : List.of(
                event.path("series").path("lastObservedTime").asString(""),
                event.path("lastTimestamp").asString(""),
                event.path("eventTime").asString(""),
                event.path("metadata").path("creationTimestamp").asString(""))) {
            Instant time = parse(text);
            latest = time.isAfter(latest) ? time : latest;
        }
        return latest.equals(Instant.MIN) ? Instant.MAX : latest;
    }

    private static Instant parse(String text) {
        try {
            return text.isEmpty() ? Instant.MIN : Instant.parse(text);
        } catch (DateTimeParseException e) {
            return Instant.MIN;
        }
    }
}
