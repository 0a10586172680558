package io.kvorum.kubelet.linux;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Lets a periodic task skip its scan while inotify reports no change in the scanned directories. Thread-safe. */
public final class DirectoryChanges implements AutoCloseable {
    /** Finds the changes that inotify does not report, such as those to the target of a link. Upstream uses the same interval. */
    private static final Duration RESCAN = Duration.ofSeconds(20);

    private final LongSupplier nanoTime;
    private @Nullable WatchService service;
    private long rescanNanos;
    private boolean isClosed;

    public DirectoryChanges(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.rescanNanos = nanoTime.getAsLong();
    }

    /**
     * Runs the scan if a directory may have changed, or if the last scan failed.
     *
     * @param scan must {@link #watch} each directory before it lists it; returns false if its result is incomplete
     */
    public void scanIfDue(BooleanSupplier scan) {
        if (!isScanDue()) {
            return;
        }
        boolean isComplete = false;
        try {
            isComplete = scan.getAsBoolean();
        } finally {
            if (!isComplete) {
                makeScanDue();
            }
        }
    }

    private synchronized void makeScanDue() {
        rescanNanos = nanoTime.getAsLong();
    }

    synchronized boolean isScanDue() {
        long now = nanoTime.getAsLong();
        boolean isDue = takeEvents() || now - rescanNanos >= 0;
        if (isDue) {
            rescanNanos = now + RESCAN.toNanos();
        }
        return isDue;
    }

    /** If the path is no directory, or the host's inotify limit is reached, the next scan is due at once. */
    public synchronized void watch(Path directory) {
        if (isClosed || !Files.isDirectory(directory) || !register(directory)) {
            makeScanDue();
        }
    }

    private boolean register(Path directory) {
        try {
            if (service == null) {
                service = directory.getFileSystem().newWatchService();
            }
            directory.register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY);
            return true;
        } catch (IOException unavailable) {
            return false;
        }
    }

    private boolean takeEvents() {
        WatchKey key = service == null || isClosed ? null : service.poll();
        if (key == null) {
            return false;
        }
        var _ = key.pollEvents();
        var _ = key.reset();
        return true;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            if (service != null) {
                service.close();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to stop watching directories", failure);
        }
    }
}
