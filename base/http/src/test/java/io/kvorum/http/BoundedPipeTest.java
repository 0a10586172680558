package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BoundedPipeTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final BoundedPipe pipe = new BoundedPipe(8192, SOON, () -> {});

    @Test
    void writesOfAnySizeAreReadUnchanged() throws Exception {
        var random = new Random(7);
        byte[] sent = new byte[200_000];
        random.nextBytes(sent);
        CompletableFuture<Void> writing = inBackground(() -> {
            try (OutputStream out = pipe.writer()) {
                for (int at = 0; at < sent.length; ) {
                    int count = Math.min(1 + random.nextInt(20_000), sent.length - at);
                    out.write(sent, at, count);
                    at += count;
                }
            }
        });

        byte[] received = pipe.reader().readAllBytes();

        writing.get(SOON.toSeconds(), TimeUnit.SECONDS);
        assertThat(Arrays.equals(received, sent)).isTrue();
    }

    @Test
    void bufferSizeFollowsItsContent() throws IOException {
        assertThat(pipe.heldBytes()).isZero();

        pipe.writer().write(new byte[3000]);

        assertThat(pipe.heldBytes()).isEqualTo(3000);
    }

    @Test
    void idlePipeReleasesItsBuffer() throws Exception {
        InputStream in = pipe.reader();
        pipe.writer().write(new byte[3000]);
        in.readNBytes(3000);

        CompletableFuture<Void> reading =
                inBackground(() -> assertThat(in.read()).isEqualTo(5));

        long end = System.nanoTime() + SOON.toNanos();
        while (pipe.heldBytes() > 0 && System.nanoTime() < end) {
            Thread.onSpinWait();
        }
        assertThat(pipe.heldBytes()).isZero();
        pipe.writer().write(5);
        reading.get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private interface Work {
        void run() throws IOException;
    }

    private static CompletableFuture<Void> inBackground(Work work) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> Thread.ofVirtual().start(task));
    }
}
