package io.kvorum.sql;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The committed transactions that are not durable yet, and whose clients are waiting. The writing thread adds the transactions and
 * normally syncs them itself. While it has more to write, a background thread of this class syncs them instead.
 */
final class Commits implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Commits.class);
    /** With more transactions than this waiting, the disk is the bottleneck. */
    private static final int MOST = 2;

    private final Database database;
    private final ChangeFeed feed;
    private final Queue<Commit> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger clients = new AtomicInteger();
    /** Held during a sync, so that watchers and clients are notified in transaction order. */
    private final ReentrantLock syncing = new ReentrantLock();

    private final BackgroundTask task = BackgroundTask.named("sql-sync")
            .onPlatformThread()
            .uninterruptible()
            .build(this::settle);

    Commits(Database database, ChangeFeed feed) {
        this.database = database;
        this.feed = feed;
    }

    /**
     * One committed transaction.
     *
     * @param mustSync whether it read or wrote data that may not be on disk yet
     */
    record Commit(BatchTransaction turn, boolean mustSync, List<PendingWrite<?>> group) {
        Commit {
            group = List.copyOf(group);
        }
    }

    void start() {
        task.start();
    }

    /** The number of clients that wait for the disk. */
    int clients() {
        return clients.get();
    }

    /** @param isBusy whether the caller has more to write, so that the sync may be left to the background thread */
    void add(Commit commit, boolean isBusy) {
        clients.addAndGet(commit.group().size());
        waiting.add(commit);
        if (isBusy && waiting.size() <= MOST) {
            task.wake();
        } else {
            settle();
        }
    }

    /** Syncs the pending transactions and notifies their clients. */
    private void settle() {
        syncing.lock();
        try {
            List<Commit> commits = new ArrayList<>();
            for (Commit next = waiting.poll(); next != null; next = waiting.poll()) {
                commits.add(next);
            }
            try {
                if (commits.stream().anyMatch(Commit::mustSync)) {
                    database.sync();
                }
                commits.forEach(this::tell);
            } catch (StoreException e) {
                commits.forEach(commit -> fail(commit, e));
            } catch (RuntimeException e) {
                commits.forEach(commit -> fail(commit, new StoreException.OutcomeUnknown(String.valueOf(e))));
                throw e;
            }
        } finally {
            syncing.unlock();
        }
    }

    private void tell(Commit commit) {
        try {
            feed.committed(commit.turn());
            clients.addAndGet(-commit.group().size());
            commit.group().forEach(PendingWrite::tell);
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("failed to notify watchers of a write");
            fail(commit, new StoreException.OutcomeUnknown(String.valueOf(e)));
        }
    }

    private void fail(Commit commit, StoreException reason) {
        clients.addAndGet(-commit.group().size());
        commit.group().forEach(write -> write.fail(reason));
    }

    /** Syncs the pending transactions. No transaction may be added afterwards. */
    @Override
    public void close() {
        task.cancel();
        settle();
    }
}
