package io.kvorum.snapshots;

import io.kvorum.model.linux.ThreadPriority;
import io.kvorum.model.task.Threads;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * Runs long CPU-bound work on a dedicated thread with idle scheduling priority. On a virtual thread, the work would make one of only two
 * CPUs unavailable to all other requests. The thread still runs when other threads wait for a resource that it holds, so it cannot block
 * them indefinitely. Thread-safe.
 */
final class IdlePriorityThread {
    private IdlePriorityThread() {}

    /**
     * Runs the work and waits for its result. Interrupting the caller interrupts the work.
     *
     * @throws RuntimeException if the work throws it
     */
    static <T> T call(String name, Supplier<T> work) {
        var task = new FutureTask<T>(() -> {
            ThreadPriority.lowerToIdle();
            return work.get();
        });
        Thread thread = Threads.startPlatform(name, task);
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                    thread.interrupt();
                }
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException(e);
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
