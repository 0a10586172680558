package io.kvorum.jraft.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class PriorityThreadsTest {
    private static final Path SELF = Path.of("/proc/thread-self");
    private static final ThreadFactory USUAL = Thread.ofPlatform().daemon().factory();

    @BeforeAll
    static void onlyRootMayAsk() {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root may put threads first");
    }

    private static int niceness(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int nicenessIn(ThreadFactory factory) throws Exception {
        var seen = new FutureTask<>(() -> niceness(SELF));
        factory.newThread(seen).start();
        return seen.get(10, TimeUnit.SECONDS);
    }

    @Test
    void priorityIsRaisedButNotInheritedByChildThreads() throws Exception {
        int usual = niceness(SELF);
        var startedByIt = new FutureTask<>(() -> nicenessIn(USUAL));

        assertThat(nicenessIn(PriorityThreads.by(USUAL))).isEqualTo(PriorityThreads.NICENESS);
        PriorityThreads.by(USUAL).newThread(startedByIt).start();

        assertThat(startedByIt.get(10, TimeUnit.SECONDS)).isZero();
        assertThat(niceness(SELF)).isEqualTo(usual);
    }
}
