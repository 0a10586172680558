package io.kvorum.server.host;

import io.kvorum.model.linux.ThreadPriority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of the JVM's C2 compiler threads, which are busy for many seconds after startup. On a host with few CPUs,
 * requests, heartbeats and elections matter more: code that is not yet compiled only runs more slowly. Thread-safe.
 */
public final class C2CompilerPriority {
    private static final Logger LOG = LoggerFactory.getLogger(C2CompilerPriority.class);
    /** The kernel truncates thread names to 15 characters. Compiler threads that start later inherit the first one's priority. */
    private static final String NAME = "C2 CompilerThre";

    /**
     * Nice value relative to the calling thread, which gives the compiler a tenth of that thread's CPU time under contention. With no
     * CPU time at all, it could not release JVM locks that other threads wait for.
     */
    static final int NICER = 10;

    private C2CompilerPriority() {}

    /** Lowers the priority of the compiler threads. Changes nothing if the kernel rejects the call. */
    public static void giveWay() {
        List<Integer> threads = threads(Path.of("/proc/self/task"));
        if (!threads.isEmpty()) {
            ThreadPriority.lower(threads, NICER);
        }
    }

    private static List<Integer> threads(Path directory) {
        try (Stream<Path> threads = Files.list(directory)) {
            return threads.filter(C2CompilerPriority::isCompiler)
                    .map(thread -> Integer.valueOf(thread.getFileName().toString()))
                    .toList();
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("cannot list the threads of this process");
            return List.of();
        }
    }

    private static boolean isCompiler(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).strip().equals(NAME);
        } catch (IOException e) {
            return false; // The thread has exited.
        }
    }
}
