package io.kvorum.jraft.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DebouncerTest {
    private static final long LAST = 5;

    @Test
    void actionWaitsUntilTheValueIsStable() throws InterruptedException {
        AtomicLong looks = new AtomicLong();
        BlockingQueue<Long> acts = new LinkedBlockingQueue<>();
        try (ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor()) {
            new Debouncer(
                            timers,
                            Duration.ofMillis(1),
                            () -> Math.min(LAST, looks.incrementAndGet()),
                            () -> acts.add(looks.get()))
                    .begin();

            assertThat(acts.poll(60, TimeUnit.SECONDS)).isEqualTo(LAST + 1);
        }
        assertThat(acts).isEmpty();
    }
}
