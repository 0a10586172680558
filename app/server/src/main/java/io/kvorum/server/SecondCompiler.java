package io.kvorum.server;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JVM's second compiler, which is busy for many seconds after a start. Until it is done everything runs, only slower;
 * so on a machine with few processors requests, heartbeats and elections come first. Any thread.
 */
public final class SecondCompiler {
    private static final Logger LOG = LoggerFactory.getLogger(SecondCompiler.class);
    /** As the kernel shows it, which keeps 15 letters. Those that the JVM adds later inherit what the first one has. */
    private static final String NAME = "C2 CompilerThre";

    /**
     * So much nicer than the thread that calls: it gets a tenth of what that one gets while both want the processor. With
     * nothing at all it could not let go of a lock of the JVM that others wait for.
     */
    static final int NICER = 10;
    /** Of getpriority and setpriority: the number names a thread, on Linux; 0 is the calling one. */
    private static final int BY_THREAD = 0;

    private SecondCompiler() {}

    /** Where the kernel refuses, everything stays as it is. */
    public static void giveWay() {
        List<Integer> threads = threads(Path.of("/proc/self/task"));
        if (!threads.isEmpty()) {
            slowDown(threads);
        }
    }

    private static List<Integer> threads(Path folder) {
        try (Stream<Path> threads = Files.list(folder)) {
            return threads.filter(SecondCompiler::isCompiler)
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
            return false; // it has ended meanwhile
        }
    }

    @SuppressWarnings({"restricted", "IllegalCatch"})
    private static void slowDown(List<Integer> threads) {
        Linker linker = Linker.nativeLinker();
        try {
            MethodHandle getPriority = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("getpriority"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
            MethodHandle setPriority = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("setpriority"),
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
            int niceness = (int) getPriority.invokeExact(BY_THREAD, 0) + NICER;
            for (int thread : threads) {
                int _ = (int) setPriority.invokeExact(BY_THREAD, thread, niceness);
            }
        } catch (Throwable e) {
            LOG.atDebug().setCause(e).log("failed to lower the priority of the C2 compiler threads");
        }
    }
}
