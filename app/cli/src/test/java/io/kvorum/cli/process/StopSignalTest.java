package io.kvorum.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StopSignalTest {
    private final CountDownLatch neverOpened = new CountDownLatch(1);

    @Test
    void stopSignalInterruptsAWaitingStartup() {
        try (var signal = new StopSignal()) {
            Optional<String> started = signal.start(() -> {
                signal.ask();
                return waitForOthers();
            });

            assertThat(started).isEmpty();
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
    }

    @Test
    void startupThatCompletesDespiteTheSignalIsStoppedInOrder() {
        try (var signal = new StopSignal()) {
            Optional<String> started = signal.start(() -> {
                signal.ask();
                return "server";
            });

            assertThat(started).contains("server");
            assertThat(signal.asked().getCount()).isZero();
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
    }

    @Test
    void restartRequestInterruptsAStartupAndPermitsAnotherUnlessASignalHasArrived() {
        try (var signal = new StopSignal()) {
            assertThat(signal.start(() -> {
                        signal.askRestart();
                        return waitForOthers();
                    }))
                    .isEmpty();
            assertThat(signal.resume()).isTrue();
            assertThat(signal.asked().getCount()).isOne();

            signal.ask();
            signal.askRestart();
            assertThat(signal.resume()).isFalse();
        }
    }

    @Test
    void failedStartupReportsItsCause() {
        try (var signal = new StopSignal()) {
            assertThatThrownBy(() -> signal.start(() -> {
                        throw new OperatorError("the port is taken");
                    }))
                    .hasMessage("the port is taken");
        }
    }

    private String waitForOthers() {
        try {
            neverOpened.await();
            return "unreachable";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperatorError("interrupted while starting", e);
        }
    }
}
