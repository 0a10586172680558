package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RetryingRequestTest {
    @Test
    void limitCountsOnlyTimeWithoutProgress() {
        var attempts = new AtomicLong();
        var request = RetryingRequest.whileProgressing(Duration.ofMillis(1), () -> Math.min(2, attempts.get()));

        assertThatThrownBy(() -> request.send("join", () -> {
                    attempts.incrementAndGet();
                    throw new IOException("not yet");
                }))
                .isInstanceOf(RetryingRequest.Unanswered.class);
        assertThat(attempts).hasValue(3);
    }
}
