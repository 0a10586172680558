package io.kvorum.externaletcd;

import io.etcd.jetcd.api.ResponseHeader;
import io.kvorum.model.Revision;
import io.kvorum.store.StoreException;
import io.kvorum.store.StoreStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the external etcd's state from its responses, and since when it has been unreachable. Thread-safe. */
final class ConnectionState {
    private static final Logger log = LoggerFactory.getLogger(ConnectionState.class);

    private final InstantSource clock;
    private final String addresses;
    private volatile StoreStatus status;
    private volatile @Nullable String stopReason;

    /** The number of times that the cluster was restored to an older state. A watch from before a rollback must restart. */
    private volatile long rollbacks;

    ConnectionState(InstantSource clock, String addresses) {
        this.clock = clock;
        this.addresses = addresses;
        this.status = new StoreStatus(Revision.ZERO, Revision.ZERO, null, clock.instant());
    }

    /** Records the revision of a response. Later reads see at least that revision. */
    void heard(ResponseHeader header) {
        Revision told = new Revision(header.getRevision());
        if (status.revision().isBefore(told)) {
            advance(told);
        }
    }

    private synchronized void advance(Revision told) {
        if (status.revision().isBefore(told)) {
            status = new StoreStatus(told, status.compacted(), status.quorumLostAt(), status.lastContact());
        }
    }

    synchronized void compacted(Revision compacted) {
        if (status.compacted().isBefore(compacted)) {
            status = new StoreStatus(status.revision(), compacted, status.quorumLostAt(), status.lastContact());
        }
    }

    /**
     * Records a linearizable read that was sent when {@code known} was this server's newest revision. An older revision in the response
     * means that the cluster was restored to an older state.
     */
    synchronized void reached(Revision known, ResponseHeader header) {
        Instant lostAt = status.quorumLostAt();
        if (lostAt != null) {
            log.atInfo()
                    .addKeyValue("endpoints", addresses)
                    .addKeyValue("awaySince", lostAt)
                    .log("datastore is reachable again");
        }
        Revision told = new Revision(header.getRevision());
        boolean isRolledBack = told.isBefore(known);
        if (isRolledBack) {
            log.atWarn()
                    .addKeyValue("known", known)
                    .addKeyValue("found", told)
                    .log("datastore was restored to an older revision; restarting watches");
            rollbacks++;
        }
        boolean isNewer = isRolledBack || status.revision().isBefore(told);
        status = new StoreStatus(
                isNewer ? told : status.revision(),
                isRolledBack ? Revision.ZERO : status.compacted(),
                null,
                clock.instant());
    }

    /** @return the exception for the caller */
    synchronized StoreException.NoQuorum lost(String reason) {
        Instant lostAt = status.quorumLostAt();
        if (lostAt == null) {
            lostAt = clock.instant();
            status = new StoreStatus(status.revision(), status.compacted(), lostAt, status.lastContact());
            log.atWarn()
                    .addKeyValue("endpoints", addresses)
                    .addKeyValue("why", reason)
                    .log("datastore is unreachable; rejecting writes until it recovers");
        }
        return new StoreException.NoQuorum(
                lostAt, "the datastore at %s has been unreachable since %s: %s".formatted(addresses, lostAt, reason));
    }

    StoreStatus status() {
        return status;
    }

    Revision newest() {
        return status.revision();
    }

    long rollbacks() {
        return rollbacks;
    }

    Optional<Instant> lostAt() {
        return Optional.ofNullable(status.quorumLostAt());
    }

    void stop(String reason) {
        stopReason = reason;
    }

    boolean isStopped() {
        return stopReason != null;
    }

    /** @throws StoreException.Stopped when the store is closed */
    void rejectIfStopped() {
        String reason = stopReason;
        if (reason != null) {
            throw new StoreException.Stopped(reason);
        }
    }
}
