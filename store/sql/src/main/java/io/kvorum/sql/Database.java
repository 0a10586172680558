package io.kvorum.sql;

import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.table.ReaderPool;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the health of the database and runs reads on it. Thread-safe. */
final class Database implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Database.class);
    /** A server that responds to no request for this long is considered unreachable, even if no connection has failed. */
    private static final Duration SILENCE = Duration.ofSeconds(4);

    private final Dialect dialect;
    private final ReaderPool readers;
    private final InstantSource clock;
    private volatile @Nullable Supplier<StoreException.Stopped> stopped;
    private volatile @Nullable String syncFailure;
    private volatile @Nullable Instant awaySince;
    /** The time of the first request since the last response. */
    private volatile @Nullable Instant unansweredSince;

    private volatile @Nullable String shortage;

    Database(Dialect dialect, SqlSettings settings, InstantSource clock) {
        this.dialect = dialect;
        this.readers = new ReaderPool(dialect, settings.readers(), settings.requestDeadline());
        this.clock = clock;
    }

    <T> T read(ReaderPool.Look<T> look) {
        rejectIfStopped();
        asks();
        try {
            T answer = readers.read(look);
            answered();
            return answer;
        } catch (SQLException e) {
            throw rejection(e);
        }
    }

    /** Makes later reads use new connections, because the address may now lead to another server. */
    void closeReaders() {
        readers.renew();
    }

    /** The error of the last write, if it failed for lack of space. */
    Optional<String> shortage() {
        return Optional.ofNullable(shortage);
    }

    void written() {
        shortage = null;
    }

    private StoreException full(String message) {
        shortage = message;
        return new StoreException.DiskFull(message);
    }

    /** The exception for a request that had no effect. */
    StoreException rejection(SQLException e) {
        unansweredSince = null;
        String reason = String.valueOf(e.getMessage());
        return switch (dialect.failure(e)) {
            case FULL -> full(reason + "; free some space, and writes resume automatically");
            case LOCKED -> new StoreException.Occupied("the database is locked by another process: " + reason);
            case AWAY -> away(reason);
            case DAMAGED -> damaged(reason);
            case CONFLICT, OTHER -> new StoreException.Occupied("the database rejected the request: " + reason);
        };
    }

    private StoreException away(String reason) {
        Instant since = awaySince;
        if (since == null) {
            since = clock.instant();
            awaySince = since;
            LOG.atWarn()
                    .addKeyValue("reason", reason)
                    .log("the database is unreachable; rejecting writes until it recovers");
        }
        return new StoreException.NoQuorum(
                since, "the database has been unreachable since %s: %s".formatted(since, reason));
    }

    /** Records that a request is about to be sent. Called before each request. */
    void asks() {
        if (unansweredSince == null) {
            unansweredSince = clock.instant();
        }
    }

    void answered() {
        unansweredSince = null;
        if (awaySince != null) {
            awaySince = null;
            LOG.atInfo().log("the database is reachable again");
        }
    }

    private StoreException damaged(String reason) {
        if (stopped == null) {
            stopped = () -> StoreException.Stopped.damaged(reason);
            LOG.atError()
                    .addKeyValue("reason", reason)
                    .log("the database is damaged; rejecting all requests until it is restored from a backup");
        }
        return StoreException.Stopped.damaged(reason);
    }

    /**
     * Returns once everything committed before the call is durable. After a failed sync, the kernel may have dropped the unwritten data,
     * and later syncs would still succeed. The store then serves nothing until a restart rereads the disk.
     *
     * @throws StoreException.OutcomeUnknown if the content on disk is unknown
     */
    void sync() {
        try {
            if (syncFailure == null) {
                dialect.sync();
            }
        } catch (IOException e) {
            syncFailure = "failed to sync the last writes to disk: " + e.getMessage();
            stopped = () -> new StoreException.Stopped(syncFailure + "; check the disk, then restart the server");
            LOG.atError()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to sync the last writes to disk; rejecting all requests until the server restarts");
        }
        String failure = syncFailure;
        if (failure != null) {
            throw new StoreException.OutcomeUnknown(failure);
        }
    }

    void rejectIfStopped() {
        Supplier<StoreException.Stopped> rejection = stopped;
        if (rejection != null) {
            throw rejection.get();
        }
    }

    /** The time since which the database has been unreachable. */
    Optional<Instant> awaySince() {
        Instant since = awaySince;
        return since == null && dialect.isShared() ? silentSince() : Optional.ofNullable(since);
    }

    private Optional<Instant> silentSince() {
        return Optional.ofNullable(unansweredSince)
                .filter(asked -> asked.plus(SILENCE).isBefore(clock.instant()));
    }

    /** Makes all further requests fail, because the store is closed. */
    void stop() {
        stop("it is closed");
    }

    void stop(String reason) {
        if (stopped == null) {
            stopped = () -> new StoreException.Stopped(reason);
        }
    }

    @Override
    public void close() {
        readers.close();
    }
}
