package io.kvorum.backups.state;

import io.kvorum.membership.SharedRecord;
import io.kvorum.model.task.Threads;
import io.kvorum.restic.BackupFailed;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one operation of a kind run in the cluster. The holder changes the record periodically, and another server takes it over after
 * seeing it unchanged for a minute, so no wall clock is involved. Thread-safe.
 */
public final class ClusterLock implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLock.class);
    private static final Duration RENEWAL = Duration.ofSeconds(10);
    private static final Duration GIVE_UP = Duration.ofSeconds(40);
    private static final Duration TAKE_OVER = Duration.ofSeconds(75);
    private static final Duration WAIT_LIMIT = Duration.ofHours(1);
    private static final Duration URGENT_WAIT_LIMIT = Duration.ofMinutes(5);

    /** Other operations leave the lock alone for this time after an urgent one has asked for it. */
    private static final Duration PRECEDENCE = Duration.ofSeconds(5);

    /** @param server empty if the lock is free */
    record Holder(String server, long counter) {}

    private final SharedRecord<Holder> record;
    /** Changes every second while an urgent operation waits, so a server that dies leaves no request behind. */
    private final SharedRecord<Holder> request;

    private final String server;
    /** Held until the operation's thread has ended. */
    private final Semaphore local = new Semaphore(1, true);

    private volatile @Nullable Future<?> running;
    private volatile boolean isClosed;

    public ClusterLock(Store store, String name, String server) {
        this.record = BackupRecords.of(store, name + "-lock", Holder.class, new Holder("", 0));
        this.request = BackupRecords.of(store, name + "-lock-request", Holder.class, new Holder("", 0));
        this.server = server;
    }

    /**
     * Waits for the lock, and runs the operation on a platform thread. Interrupts it if the lock is lost.
     *
     * @throws BackupFailed for any failure of the operation
     */
    public <T> T call(Consumer<String> progress, Callable<T> operation) throws InterruptedException {
        return call(progress, false, operation);
    }

    /** Like {@link #call}, but interrupts the running operation on any server, unless that is urgent too. */
    public <T> T callUrgently(Callable<T> operation) throws InterruptedException {
        return call(_ -> {}, true, operation);
    }

    private <T> T call(Consumer<String> progress, boolean isUrgent, Callable<T> operation) throws InterruptedException {
        Holder asked = acquire(progress, isUrgent);
        var task = new FutureTask<>(operation);
        running = task;
        Threads.startPlatform("backup", () -> {
            task.run();
            var _ = Thread.interrupted();
            release();
        });
        try {
            return renewUntilDone(task, () -> !isUrgent && isRequestedSince(asked));
        } catch (ExecutionException e) {
            throw new BackupFailed(BackupFailed.describe(task.exceptionNow()), e);
        } catch (CancellationException e) {
            throw new BackupFailed("the server is stopping", e);
        } finally {
            task.cancel(true);
        }
    }

    /** Returns true if no operation runs on this server. */
    public boolean isIdle() {
        return local.availablePermits() > 0;
    }

    /** Returns true if no operation runs on any server. */
    public boolean isFree() {
        Holder holder = record.peek();
        return isIdle() && (holder.server().isEmpty() || isOwn(holder));
    }

    /** Returns the last request that it has seen. */
    private Holder acquire(Consumer<String> progress, boolean isUrgent) throws InterruptedException {
        long start = System.nanoTime();
        Holder seen = record.read();
        long seenSince = start;
        Holder asked = request.peek();
        long askedAt = start - PRECEDENCE.toNanos();
        while (!isClosed && System.nanoTime() - start < (isUrgent ? URGENT_WAIT_LIMIT : WAIT_LIMIT).toNanos()) {
            if ((isUrgent || System.nanoTime() - askedAt >= PRECEDENCE.toNanos())
                    && tryAcquire(seen, System.nanoTime() - seenSince > TAKE_OVER.toNanos())) {
                return asked;
            }
            if (isUrgent) {
                request.update(last -> new Holder(server, last.counter() + 1));
            }
            progress.accept(
                    "waiting for an earlier operation" + (seen.server().isEmpty() ? "" : " on " + seen.server()));
            Thread.sleep(Duration.ofSeconds(1));
            Holder now = record.read();
            seenSince = now.equals(seen) ? seenSince : System.nanoTime();
            seen = now;
            Holder latest = request.peek();
            askedAt = latest.equals(asked) ? askedAt : System.nanoTime();
            asked = latest;
        }
        throw new BackupFailed("an earlier operation is still running on " + seen.server());
    }

    private boolean tryAcquire(Holder seen, boolean isAbandoned) throws InterruptedException {
        if (!local.tryAcquire(1, TimeUnit.SECONDS)) {
            return false;
        }
        boolean isHeld = false;
        try {
            isHeld = writeIf(
                    holder -> holder.server().isEmpty() || isOwn(holder) || (isAbandoned && holder.equals(seen)),
                    server);
            return isHeld;
        } finally {
            if (!isHeld) {
                local.release();
            }
        }
    }

    private boolean isRequestedSince(Holder asked) {
        try {
            return !request.peek().equals(asked);
        } catch (StoreException e) {
            LOG.atDebug().setCause(e).log("failed to read the requests for the backup lock");
            return false;
        }
    }

    private <T> T renewUntilDone(FutureTask<T> task, BooleanSupplier mustYield)
            throws InterruptedException, ExecutionException {
        long renewed = System.nanoTime();
        while (task.isDone() || System.nanoTime() - renewed < GIVE_UP.toNanos()) {
            try {
                return task.get(RENEWAL.toSeconds(), TimeUnit.SECONDS);
            } catch (TimeoutException _) {
                if (mustYield.getAsBoolean()) {
                    throw new BackupFailed("the operation was stopped because a server must free disk space");
                }
                long now = System.nanoTime();
                renewed = replaceOwn(server) ? now : renewed;
            }
        }
        throw new BackupFailed("the operation was stopped because this server lost the datastore");
    }

    private void release() {
        try {
            var _ = replaceOwn("");
        } finally {
            running = null;
            local.release();
        }
    }

    private boolean replaceOwn(String next) {
        try {
            return writeIf(this::isOwn, next);
        } catch (StoreException e) {
            LOG.atDebug().setCause(e).log("failed to update the backup lock");
            return false;
        }
    }

    private boolean writeIf(Predicate<Holder> condition, String next) {
        return isOwn(record.update(holder -> condition.test(holder) ? new Holder(next, holder.counter() + 1) : holder));
    }

    private boolean isOwn(Holder holder) {
        return holder.server().equals(server);
    }

    /** Interrupts the running operation, and waits briefly so that its restic processes end. */
    @Override
    public void close() {
        isClosed = true;
        Optional.ofNullable(running).ifPresent(task -> task.cancel(true));
        try {
            var _ = local.tryAcquire(3, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
