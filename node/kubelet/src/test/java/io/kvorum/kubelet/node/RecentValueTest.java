package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentValueTest {
    private final AtomicLong nanos = new AtomicLong();
    private final RecentValue<String> recent = new RecentValue<>(nanos::get);

    @Test
    void reuseDoesNotExtendTheLifetime() {
        recent.set("old");

        nanos.set(Duration.ofSeconds(8).toNanos());
        assertThat(recent.get(_ -> true, () -> "new")).isEqualTo("old");
        nanos.set(Duration.ofSeconds(10).toNanos());
        assertThat(recent.get(_ -> true, () -> "new")).isEqualTo("new");
    }

    @Test
    void aValueThatIsNotReusableIsReadAgain() {
        recent.set("down");

        assertThat(recent.get("up"::equals, () -> "up")).isEqualTo("up");
    }
}
