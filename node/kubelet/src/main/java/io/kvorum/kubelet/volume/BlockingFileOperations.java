package io.kvorum.kubelet.volume;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs operations on possibly remote file systems, each on a separate platform thread. The kernel blocks callers while a file server is
 * unresponsive, and a virtual thread would block one of the few carrier threads. Thread-safe.
 */
public final class BlockingFileOperations {
    /** A file operation. */
    @FunctionalInterface
    public interface Act {
        /** @return the result for the caller */
        boolean run() throws IOException;
    }

    private final int most;
    private final Duration longest;
    private final Map<String, FutureTask<Boolean>> underWay = new HashMap<>();

    /**
     * @param most the limit on concurrent operations; further ones are rejected
     * @param longest the maximum wait; the operation continues after it, and a repeated request waits for the same operation
     */
    public BlockingFileOperations(int most, Duration longest) {
        this.most = most;
        this.longest = longest;
    }

    /** @param name identifies the operation */
    public boolean run(String name, Act act) throws IOException {
        try {
            return begun(name, act).get(longest.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException(
                    "the operation on the node's disk or share did not finish within %d s and is still running"
                            .formatted(longest.toSeconds()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the kubelet is stopping");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    private synchronized FutureTask<Boolean> begun(String name, Act act) throws IOException {
        FutureTask<Boolean> known = underWay.get(name);
        if (known != null) {
            return known;
        }
        if (underWay.size() >= most) {
            throw new IOException(
                    "too many operations are waiting for this node's disks and shares; check that they are responding");
        }
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            try {
                return act.run();
            } finally {
                forget(name);
            }
        });
        underWay.put(name, task);
        Threads.startPlatform("volume-files", task);
        return task;
    }

    private synchronized void forget(String name) {
        underWay.remove(name);
    }
}
