package io.kvorum.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bench.UnusedChannel;
import io.kvorum.bench.cluster.MemberChannels;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClosedLoopTest {
    @Test
    void aClientHasAtMostOneRequestInFlight() {
        AtomicInteger underWay = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        try (ExecutorService server = Executors.newSingleThreadExecutor()) {
            LoadClient caller = ending -> {
                most.accumulateAndGet(underWay.incrementAndGet(), Math::max);
                server.execute(() -> {
                    underWay.decrementAndGet();
                    ending.succeeded();
                });
            };

            ClosedLoop.Outcome<Long> outcome = run(caller, Duration.ofMillis(50));
            // On a busy host, the client's thread may not run within a short window.
            for (int millis = 200; millis < 20_000 && outcome.latencies().size() == 0; millis *= 4) {
                outcome = run(caller, Duration.ofMillis(millis));
            }

            assertThat(most).hasValue(1);
            assertThat(outcome.latencies().size()).isPositive();
            assertThat(outcome.errors()).isZero();
            assertThat(outcome.after() - outcome.before()).isGreaterThanOrEqualTo(20_000_000);
        }
    }

    @Test
    void anErrorIsCountedAndTheClientContinues() {
        AtomicInteger calls = new AtomicInteger();
        try (ExecutorService server = Executors.newSingleThreadExecutor()) {
            LoadClient caller = ending -> server.execute(() -> {
                if (calls.incrementAndGet() == 1) {
                    ending.failed(new IllegalStateException("no leader"));
                } else {
                    ending.succeeded();
                }
            });

            ClosedLoop.Outcome<Long> outcome = run(caller, Duration.ofSeconds(1));

            assertThat(outcome.errors()).isOne();
            assertThat(outcome.firstError()).isEqualTo("no leader");
            assertThat(calls.get()).isGreaterThan(1);
        }
    }

    private static ClosedLoop.Outcome<Long> run(LoadClient caller, Duration length) {
        return ClosedLoop.run(
                (number, channel, random) -> caller,
                1,
                new MemberChannels.Bundle(List.of(new UnusedChannel())),
                Duration.ofMillis(30),
                length,
                System::nanoTime);
    }
}
