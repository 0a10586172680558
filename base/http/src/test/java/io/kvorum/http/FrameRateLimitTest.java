package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.eclipse.jetty.http2.frames.PingFrame;
import org.eclipse.jetty.http2.frames.WindowUpdateFrame;
import org.junit.jupiter.api.Test;

class FrameRateLimitTest {
    private static final int FLOOD = 50 * FrameRateLimit.FRAMES_PER_SECOND;
    private static final Object UPDATE = new WindowUpdateFrame(1, 4096);

    private static boolean accepts(long sentBytes, Object frame, int count) {
        FrameRateLimit limit = new FrameRateLimit(() -> sentBytes);
        return IntStream.range(0, count).allMatch(_ -> limit.onEvent(frame));
    }

    @Test
    void windowUpdatesForDataThatWasSentAreAccepted() {
        assertThat(accepts(4096L * FLOOD, UPDATE, FLOOD)).isTrue();
    }

    @Test
    void windowUpdatesWithoutDataAreLimited() {
        assertThat(accepts(10_000, UPDATE, FLOOD)).isFalse();
    }

    @Test
    void dataDoesNotRaiseTheLimitOfOtherFrames() {
        assertThat(accepts(4096L * FLOOD, new PingFrame(false), FLOOD)).isFalse();
    }

    @Test
    void windowUpdateAllowanceIsBounded() {
        int earned = (int) (FrameRateLimit.MAX_CREDIT_BYTES / FrameRateLimit.BYTES_PER_UPDATE);

        assertThat(accepts(Long.MAX_VALUE, UPDATE, earned + FLOOD)).isFalse();
    }
}
