package io.kvorum.apiserver.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.status.ApiException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final long MB = 1 << 20;

    private final RequestMemory memory = new RequestMemory(20 * MB, 1000, Duration.ofMillis(1));

    @Test
    void oneUserGetsHalfOfTheBudgetAndSmallRequestsAreNotCounted() {
        memory.open("a").await(10 * MB);

        assertThatThrownBy(() -> memory.open("a").await(MB))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.status().code()).isEqualTo(429));
        assertThat(memory.open("a").tryGrow(1000)).isTrue();
        assertThat(memory.open("b").tryGrow(10 * MB)).isTrue();
        assertThat(memory.open("c").tryGrow(MB)).isFalse();
    }

    @Test
    void requestLargerThanTheBudgetRunsAloneAndReleasesEverything() {
        try (RequestMemory.Reservation huge = memory.open("a")) {
            huge.await(100 * MB);
            assertThat(memory.usedBytes()).isEqualTo(10 * MB);
        }

        assertThat(memory.usedBytes()).isZero();
    }
}
