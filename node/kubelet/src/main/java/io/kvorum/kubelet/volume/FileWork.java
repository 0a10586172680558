package io.kvorum.kubelet.volume;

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
 * Work on files that may lie on another machine, each on a thread of its own. While that machine is silent the kernel holds whoever
 * asks for them; a virtual thread would take along one of the few that carry all others. Any thread.
 */
public final class FileWork {
    /** What may fail as files do. */
    @FunctionalInterface
    public interface Act {
        /** @return what who asked for it wants to know */
        boolean run() throws IOException;
    }

    private final int most;
    private final Duration longest;
    private final Map<String, FutureTask<Boolean>> underWay = new HashMap<>();

    /**
     * @param most at a time; what comes then is refused
     * @param longest that anybody waits; the work goes on without him, and who asks for it again waits for its end
     */
    public FileWork(int most, Duration longest) {
        this.most = most;
        this.longest = longest;
    }

    /** @param name the same for the same work */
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
        Thread.ofPlatform().daemon().name("volume-files").start(task);
        return task;
    }

    private synchronized void forget(String name) {
        underWay.remove(name);
    }
}
