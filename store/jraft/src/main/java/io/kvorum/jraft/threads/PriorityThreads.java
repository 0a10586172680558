package io.kvorum.jraft.threads;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the scheduling priority of the threads for votes and heartbeats, so that members on an overloaded host do not consider each
 * other failed. The threads that write and apply entries are excluded: they would wake for each entry instead of batching. Has an effect
 * only as root. Thread-safe.
 */
public final class PriorityThreads {
    private static final Logger LOG = LoggerFactory.getLogger(PriorityThreads.class);

    /** A thread with this nice value gets ten times the CPU time of an ordinary thread, and runs as soon as it wakes up. */
    static final int NICENESS = -10;

    /** The {@code which} argument of setpriority. On Linux, the ID then names a thread. */
    private static final int BY_THREAD = 0;

    private static final int SELF = 0;

    /** SCHED_OTHER with SCHED_RESET_ON_FORK, so that child threads do not inherit the priority. */
    private static final int USUAL_BUT_NOT_INHERITED = 0x40000000;

    private static final Optional<Calls> CALLS = Calls.find();

    private PriorityThreads() {}

    private record Calls(MethodHandle setScheduler, MethodHandle setPriority) {
        @SuppressWarnings("restricted")
        private static Optional<Calls> find() {
            Linker linker = Linker.nativeLinker();
            var number = ValueLayout.JAVA_INT;
            var threeNumbers = FunctionDescriptor.of(number, number, number, number);
            var withParameters = FunctionDescriptor.of(number, number, number, ValueLayout.ADDRESS);
            return linker.defaultLookup()
                    .find("sched_setscheduler")
                    .flatMap(scheduler -> linker.defaultLookup()
                            .find("setpriority")
                            .map(priority -> new Calls(
                                    linker.downcallHandle(scheduler, withParameters),
                                    linker.downcallHandle(priority, threeNumbers))));
        }
    }

    /** Wraps the factory so that its threads have a raised priority. */
    public static ThreadFactory by(ThreadFactory factory) {
        return work -> factory.newThread(() -> {
            CALLS.ifPresent(PriorityThreads::raiseSelf);
            work.run();
        });
    }

    @SuppressWarnings("IllegalCatch")
    private static void raiseSelf(Calls calls) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment usualPriority = arena.allocate(ValueLayout.JAVA_INT);
            int rejected = (int) calls.setScheduler().invokeExact(SELF, USUAL_BUT_NOT_INHERITED, usualPriority);
            if (rejected == 0) {
                int _ = (int) calls.setPriority().invokeExact(BY_THREAD, SELF, NICENESS);
            }
        } catch (Throwable e) {
            LOG.atDebug().setCause(e).log("failed to raise the priority of a Raft thread");
        }
    }
}
