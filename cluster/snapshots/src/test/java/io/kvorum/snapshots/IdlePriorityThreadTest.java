package io.kvorum.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.linux.ThreadPriority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class IdlePriorityThreadTest {
    @Test
    void theWorkRunsWithIdlePriority() {
        int before = policy();

        int during = IdlePriorityThread.call("background", IdlePriorityThreadTest::policy);

        assertThat(during).isEqualTo(ThreadPriority.SCHED_IDLE).isNotEqualTo(before);
        assertThat(policy()).isEqualTo(before);
    }

    @Test
    void failureIsPropagatedUnchanged() {
        var failure = new IllegalStateException("the disk is full");

        assertThatThrownBy(() -> IdlePriorityThread.call("background", () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }

    @Test
    void anInterruptedCallerInterruptsTheWorkAndWaitsForIt() throws InterruptedException {
        var began = new CountDownLatch(1);
        var outcome = new AtomicReference<String>();
        Thread caller = Thread.ofVirtual().start(() -> {
            String answer = IdlePriorityThread.call("background", () -> {
                began.countDown();
                try {
                    new CountDownLatch(1).await();
                    return "went on";
                } catch (InterruptedException e) {
                    return "ended";
                }
            });
            outcome.set(answer + ", interrupted: " + Thread.currentThread().isInterrupted());
        });

        assertThat(began.await(10, TimeUnit.SECONDS)).isTrue();
        caller.interrupt();

        assertThat(caller.join(Duration.ofSeconds(10))).isTrue();
        assertThat(outcome).hasValue("ended, interrupted: true");
    }

    /** The scheduling policy of this thread. */
    private static int policy() {
        try {
            String stat = Files.readString(Path.of("/proc/thread-self/stat"));
            String[] behindName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Integer.parseInt(behindName[38]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
