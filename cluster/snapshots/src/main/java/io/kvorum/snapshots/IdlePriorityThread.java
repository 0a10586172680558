package io.kvorum.snapshots;

import io.kvorum.model.task.Threads;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs long CPU-bound work on a dedicated thread with idle scheduling priority. On a virtual thread, the work would make one of only two
 * CPUs unavailable to all other requests. The thread still runs when other threads wait for a resource that it holds, so it cannot block
 * them indefinitely. Thread-safe.
 */
final class IdlePriorityThread {
    private static final Logger LOG = LoggerFactory.getLogger(IdlePriorityThread.class);
    /** The Linux policy that runs a thread only while the CPU is idle, and preempts it immediately. */
    static final int SCHED_IDLE = 5;
    /** On Linux, ID 0 refers to the calling thread, not to its process. */
    private static final int SELF = 0;

    private IdlePriorityThread() {}

    /**
     * Runs the work and waits for its result. Interrupting the caller interrupts the work.
     *
     * @throws RuntimeException if the work throws it
     */
    static <T> T call(String name, Supplier<T> work) {
        var task = new FutureTask<T>(() -> {
            giveWay();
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

    @SuppressWarnings({"restricted", "IllegalCatch"})
    private static void giveWay() {
        Linker linker = Linker.nativeLinker();
        try (Arena arena = Arena.ofConfined()) {
            MethodHandle setScheduler = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("sched_setscheduler"),
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
            MemorySegment priority = arena.allocateFrom(ValueLayout.JAVA_INT, 0);
            int _ = (int) setScheduler.invokeExact(SELF, SCHED_IDLE, priority);
        } catch (Throwable e) {
            LOG.atDebug().setCause(e).log("failed to lower the priority of a thread");
        }
    }
}
