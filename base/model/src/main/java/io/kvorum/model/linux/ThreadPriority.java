package io.kvorum.model.linux;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the scheduling priority of platform threads. Changes nothing if the system rejects or lacks a call. Thread-safe. */
public final class ThreadPriority {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadPriority.class);
    /** The policy that runs a thread only while the CPU is idle, and preempts it immediately. */
    public static final int SCHED_IDLE = 5;
    /** The usual policy, with a flag that keeps child threads from inheriting the priority. */
    private static final int SCHED_OTHER_RESET_ON_FORK = 0x40000000;
    /** On Linux, the ID that follows names a thread, not its process. */
    private static final int PRIO_PROCESS = 0;

    private static final int CALLING_THREAD = 0;

    private ThreadPriority() {}

    /** Gives the calling thread a negative nice value, which its child threads do not inherit. Needs root. */
    public static void raise(int niceness) {
        attempt(() -> {
            if (setPolicy(SCHED_OTHER_RESET_ON_FORK)) {
                Libc.SETPRIORITY.call(PRIO_PROCESS, CALLING_THREAD, niceness);
            }
        });
    }

    /** Lets the calling thread run only while a CPU is idle. */
    public static void lowerToIdle() {
        attempt(() -> setPolicy(SCHED_IDLE));
    }

    /** Sets the nice value of the threads to that of the calling thread plus the increment. */
    public static void lower(List<Integer> threadIds, int increment) {
        attempt(() -> {
            int own = (int) Libc.GETPRIORITY.call(PRIO_PROCESS, CALLING_THREAD).value();
            threadIds.forEach(thread -> Libc.SETPRIORITY.call(PRIO_PROCESS, thread, own + increment));
        });
    }

    private static boolean setPolicy(int policy) {
        byte[] staticPriorityZero = new byte[Integer.BYTES];
        return !Libc.SCHED_SETSCHEDULER
                .call(CALLING_THREAD, policy, staticPriorityZero)
                .failed();
    }

    private static void attempt(Runnable change) {
        try {
            change.run();
        } catch (RuntimeException | LinkageError e) {
            LOG.atDebug().setCause(e).log("failed to change the priority of a thread");
        }
    }
}
