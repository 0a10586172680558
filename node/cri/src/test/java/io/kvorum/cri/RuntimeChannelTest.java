package io.kvorum.cri;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeChannelTest {
    @TempDir
    Path directory;

    /** With gRPC's own back-off, twelve attempts take more than four minutes. */
    @Test
    void eachCallTriesToReachARuntimeThatIsDown() throws Exception {
        Path socket = directory.resolve("cri");
        var attempts = new CountDownLatch(12);
        try (var runtime = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                var client = new CriClient(socket)) {
            runtime.bind(UnixDomainSocketAddress.of(socket));
            Threads.startPlatform("runtime", () -> rejectAll(runtime, attempts));

            long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            while (!attempts.await(10, TimeUnit.MILLISECONDS) && System.nanoTime() - end < 0) {
                assertThatThrownBy(client::version).isInstanceOf(CriException.class);
            }
        }

        assertThat(attempts.getCount()).isZero();
    }

    private static void rejectAll(ServerSocketChannel runtime, CountDownLatch attempts) {
        try {
            while (true) {
                runtime.accept().close();
                attempts.countDown();
            }
        } catch (IOException _) {
            // The test has closed the socket.
        }
    }
}
