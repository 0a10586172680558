package io.kvorum.datastore;

import io.kvorum.files.AtomicFile;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A persistent request to migrate from SQLite to embedded etcd, made when another server wants to join. The next start finds
 * it on disk and makes one attempt. After a failure, the server stays on SQLite and rejects new requests for a while. An attempt
 * that is interrupted, for example by a power loss, is repeated once. Thread-safe.
 *
 * <pre>
 *  change-over          requested
 *  change-over-begun    in progress, or interrupted
 *  change-over-failed   failed; its modification time starts the pause
 * </pre>
 */
public final class MigrationRequest {
    /** The delay between attempts, because each attempt makes the API temporarily unavailable. */
    static final Duration PAUSE = Duration.ofMinutes(10);

    private static final long SPARE_BYTES = 64L << 20;

    private final Path order;
    private final Path attempt;
    private final Path failure;
    private volatile boolean isOrdered;

    /** @param serverDirectory {@code <data-dir>/server} */
    public MigrationRequest(Path serverDirectory) {
        Path directory = NodeFile.SERVER_STATE.inServer(serverDirectory);
        this.order = directory.resolve("change-over");
        this.attempt = directory.resolve("change-over-begun");
        this.failure = directory.resolve("change-over-failed");
        this.isOrdered = Files.exists(order) || Files.exists(attempt);
    }

    /**
     * Returns the reason why a migration would fail now, or empty.
     *
     * @param dataBytes the size of the SQLite file; etcd may need twice as much because its pages can be half full
     */
    public Optional<String> obstacle(Instant now, long freeBytes, long dataBytes) {
        if (hasFailedLately(now)) {
            return Optional.of(
                    "a recent attempt failed (see the server's log); the next attempt is allowed %d minutes after it"
                            .formatted(PAUSE.toMinutes()));
        }
        long needed = 2 * dataBytes + SPARE_BYTES;
        return freeBytes < needed
                ? Optional.of(
                        "not enough free disk space to copy the data, which needs up to %d MiB".formatted(needed >> 20))
                : Optional.empty();
    }

    private boolean hasFailedLately(Instant now) {
        try {
            Duration since = Duration.between(Files.getLastModifiedTime(failure).toInstant(), now);
            return !since.isNegative() && since.compareTo(PAUSE) < 0;
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + failure, e);
        }
    }

    /** Requests the migration, which the server starts soon. Idempotent. */
    public synchronized void order() {
        if (!isOrdered) {
            AtomicFile.write(order, "to embedded etcd\n", "rw-------");
            isOrdered = true;
        }
    }

    public boolean isOrdered() {
        return isOrdered;
    }

    /** Starts the requested attempt, if there is one. */
    synchronized void begin(Instant now) {
        if (!isOrdered) {
            return;
        }
        if (Files.exists(attempt)) {
            failed(now); // the second attempt counts as failed until it is done
        } else {
            rename(order, attempt, now);
        }
        isOrdered = false;
    }

    /** Marks the current attempt, if there is one, as failed. */
    synchronized void failed(Instant now) {
        if (Files.exists(attempt)) {
            rename(attempt, failure, now);
        }
    }

    /** Renames a marker file, because renaming works even on a full disk. */
    private static void rename(Path from, Path to, Instant now) {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            Files.setLastModifiedTime(to, FileTime.from(now));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename " + from, e);
        }
    }

    /** Deletes the marker files, once embedded etcd exists. */
    synchronized void done() {
        for (Path each : new Path[] {order, attempt, failure}) {
            try {
                Files.deleteIfExists(each);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + each, e);
            }
        }
        isOrdered = false;
    }
}
