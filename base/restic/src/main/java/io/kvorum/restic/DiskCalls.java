package io.kvorum.restic;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs file operations on a bounded number of platform threads. On virtual threads, a slow USB disk or a hung network share would
 * block the carriers that the API server needs. Thread-safe.
 */
public final class DiskCalls {
    private static final int MAX_THREADS = 16;

    private final Semaphore threads = new Semaphore(MAX_THREADS);

    public <T> T call(Duration limit, Callable<T> work) throws IOException {
        var task = new FutureTask<>(work);
        try {
            if (!threads.tryAcquire(limit.toSeconds(), TimeUnit.SECONDS)) {
                throw new TimeoutException();
            }
            Threads.startPlatform("backup-disk", () -> {
                task.run();
                threads.release();
            });
            return task.get(limit.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a disk");
        } catch (TimeoutException e) {
            throw new BackupFailed("the disk or share did not respond within %d s".formatted(limit.toSeconds()), e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof EnvironmentFailed failure) {
                throw failure;
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } finally {
            task.cancel(true);
        }
    }
}
