package io.kvorum.model.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BoundedCallTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final CountDownLatch started = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final CountDownLatch interrupted = new CountDownLatch(1);

    private BoundedCall<String> blocked(Duration limit) throws InterruptedException {
        BoundedCall<String> call = BoundedCall.start(limit, () -> {
            started.countDown();
            try {
                released.await();
            } catch (InterruptedException e) {
                interrupted.countDown();
                throw e;
            }
            return "done";
        });
        started.await();
        return call;
    }

    @Test
    void theResultCanBeReadRepeatedly() throws ExecutionException {
        BoundedCall<String> call = BoundedCall.start(LONG, () -> "done");

        assertThat(call.result()).isEqualTo("done");
        assertThat(call.result()).isEqualTo("done");
        assertThat(call.within(Duration.ZERO)).contains("done");
    }

    @Test
    void theFailureOfTheCallIsTheCause() {
        var failure = new IOException("connection reset");
        BoundedCall<String> call = BoundedCall.start(LONG, () -> {
            throw failure;
        });

        assertThatThrownBy(call::result).cause().isSameAs(failure);
        assertThat(call.within(LONG)).isEmpty();
    }

    @Test
    void aCallIsInterruptedAtItsLimitAndStaysTimedOut() throws InterruptedException {
        BoundedCall<String> call = blocked(Duration.ofSeconds(1));

        assertThatThrownBy(call::result).hasCause(new TimeoutException("no result within 1 s"));

        interrupted.await();
        assertThatThrownBy(call::result).hasCause(new TimeoutException("no result within 1 s"));
    }

    @Test
    void anInterruptedCallerKeepsItsStatusAndInterruptsTheCall() throws InterruptedException {
        BoundedCall<String> call = blocked(LONG);
        Thread.currentThread().interrupt();

        assertThatThrownBy(call::result).hasCauseInstanceOf(InterruptedException.class);

        assertThat(Thread.interrupted()).isTrue();
        interrupted.await();
    }

    @Test
    void withinLeavesTheCallRunning() throws InterruptedException {
        BoundedCall<String> call = blocked(LONG);

        assertThat(call.within(Duration.ZERO)).isEmpty();

        released.countDown();
        assertThat(call.within(LONG)).contains("done");
    }

    @Test
    void withinDoesNotWaitBeyondTheLimit() throws InterruptedException {
        assertThat(blocked(Duration.ofMillis(1)).within(LONG)).isEmpty();
        released.countDown();
    }
}
