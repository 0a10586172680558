package io.kvorum.engine.request;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** The index of the last Raft entry that is visible to readers. Any thread may wait for it. */
public final class AppliedIndex {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition moved = lock.newCondition();
    private long index;
    private boolean isStopped;

    public AppliedIndex(long index) {
        this.index = index;
    }

    public void moveTo(long reached) {
        lock.lock();
        try {
            index = reached;
            moved.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Releases all waiters, because nothing more will be applied. */
    public void stop() {
        lock.lock();
        try {
            isStopped = true;
            moved.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isStopped() {
        lock.lock();
        try {
            return isStopped;
        } finally {
            lock.unlock();
        }
    }

    public long now() {
        lock.lock();
        try {
            return index;
        } finally {
            lock.unlock();
        }
    }

    /** Returns true if the index was reached before the timeout and before the store stopped. */
    boolean await(long wanted, Duration timeout) throws InterruptedException {
        long left = timeout.toNanos();
        lock.lock();
        try {
            while (index < wanted) {
                if (left <= 0 || isStopped) {
                    return false;
                }
                left = moved.awaitNanos(left);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }
}
