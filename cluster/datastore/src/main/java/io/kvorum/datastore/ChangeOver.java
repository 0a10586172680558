package io.kvorum.datastore;

import io.kvorum.files.AtomicFile;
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
 * The order to change over from SQLite to embedded etcd, given when another server wants to join. It stands on the disk, where
 * the start looks for it, and is good for one attempt: one that fails leaves a server that goes on with its file for a while.
 * One that ends with the process, such as by a power cut, is made once more by the next start. Any thread.
 *
 * <pre>
 *  change-over          ordered
 *  change-over-begun    under way, or cut off
 *  change-over-failed   so lately that there is a pause
 * </pre>
 */
public final class ChangeOver {
    /** Each attempt stops the API for a while. */
    static final Duration PAUSE = Duration.ofMinutes(10);

    private static final long SPARE_BYTES = 64L << 20;

    private final Path order;
    private final Path attempt;
    private final Path failure;
    private volatile boolean isOrdered;

    /** @param serverFolder {@code <data-dir>/server} */
    public ChangeOver(Path serverFolder) {
        Path folder = serverFolder.resolve("db/server");
        this.order = folder.resolve("change-over");
        this.attempt = folder.resolve("change-over-begun");
        this.failure = folder.resolve("change-over-failed");
        this.isOrdered = Files.exists(order) || Files.exists(attempt);
    }

    /**
     * Why it would come to nothing now; empty for no reason.
     *
     * @param dataBytes what the SQLite file takes; pages of etcd's may be half full
     */
    public Optional<String> obstacle(Instant now, long roomBytes, long dataBytes) {
        if (hasFailedLately(now)) {
            return Optional.of(
                    "a recent attempt failed (see the server's log); the next attempt is allowed %d minutes after it"
                            .formatted(PAUSE.toMinutes()));
        }
        long needed = 2 * dataBytes + SPARE_BYTES;
        return roomBytes < needed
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

    /** The server sees to it soon; asked again it does nothing. */
    public synchronized void order() {
        if (!isOrdered) {
            AtomicFile.write(order, "to embedded etcd\n", "rw-------");
            isOrdered = true;
        }
    }

    public boolean isOrdered() {
        return isOrdered;
    }

    /** The attempt that was ordered, if one was, is made now. */
    synchronized void begin(Instant now) {
        if (!isOrdered) {
            return;
        }
        if (Files.exists(attempt)) {
            failed(now); // the second time, unless it is done
        } else {
            rename(order, attempt, now);
        }
        isOrdered = false;
    }

    /** The attempt under way, if one is, came to nothing. */
    synchronized void failed(Instant now) {
        if (Files.exists(attempt)) {
            rename(attempt, failure, now);
        }
    }

    /** A full disk allows it. */
    private static void rename(Path from, Path to, Instant now) {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            Files.setLastModifiedTime(to, FileTime.from(now));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename " + from, e);
        }
    }

    /** There is an embedded etcd. */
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
