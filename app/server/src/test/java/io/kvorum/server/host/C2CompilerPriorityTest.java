package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class C2CompilerPriorityTest {
    private static final Path SELF = Path.of("/proc/thread-self");

    /** A thread with the same name stands in for the compiler thread, which a JVM may not have. */
    @Test
    void onlyC2ThreadsGetALowerPriority()
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        var isOver = new CountDownLatch(1);
        var where = new FutureTask<>(SELF::toRealPath);
        Thread.ofPlatform().name("C2 CompilerThread7").daemon().start(() -> {
            where.run();
            try {
                isOver.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        Path compiler = where.get(10, TimeUnit.SECONDS);
        int before = niceness(SELF);
        assertThat(niceness(compiler)).isEqualTo(before);

        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        do {
            C2CompilerPriority.giveWay(); // the kernel's thread list is truncated if a thread exits while it is read
        } while (niceness(compiler) == before && System.nanoTime() < end);

        assertThat(niceness(compiler)).isEqualTo(Math.min(before + C2CompilerPriority.NICER, 19));
        assertThat(niceness(SELF)).isEqualTo(before);
        isOver.countDown();
    }

    private static int niceness(Path thread) throws IOException {
        String stat = Files.readString(thread.resolve("stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
    }
}
