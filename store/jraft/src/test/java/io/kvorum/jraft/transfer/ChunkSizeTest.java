package io.kvorum.jraft.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChunkSizeTest {
    private final ChunkSize size = new ChunkSize();

    private void transfer(long roundTripMillis, long bytesPerMilli) {
        for (int i = 0; i < 20; i++) {
            size.record(TimeUnit.MILLISECONDS.toNanos(roundTripMillis + size.bytes() / bytesPerMilli));
        }
    }

    @Test
    void fastLinkWithHighLatencyGetsTheLargestChunks() {
        transfer(300, 100_000);

        assertThat(size.bytes()).isEqualTo(512 << 10);
    }

    @Test
    void chunksShrinkWhenTheLinkSlowsDown() {
        transfer(1, 100_000);
        transfer(1, 500);

        assertThat(size.bytes() / 500).isLessThan(120);
    }
}
