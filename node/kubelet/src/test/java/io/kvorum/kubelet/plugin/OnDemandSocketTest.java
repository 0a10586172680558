package io.kvorum.kubelet.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class OnDemandSocketTest {
    private static final String SERVICE = "shop.example.Greeter";

    @Test
    void acceptingContinuesAfterAFailure(@TempDir Path directory) {
        AtomicInteger failuresLeft = new AtomicInteger(2);
        OnDemandSocket.Acceptance withoutDescriptors = listener -> {
            if (failuresLeft.getAndDecrement() > 0) {
                throw new IOException("Too many open files");
            }
            return listener.accept();
        };
        Path behind = directory.resolve("behind.sock");
        Path front = directory.resolve("front.sock");
        try (var _ = new PluginServer(behind, SERVICE, Map.of("Greet", _ -> WireMessage.EMPTY.with(1, "hello")));
                var _ = new OnDemandSocket(front, () -> behind, withoutDescriptors)) {
            WireMessage answer = new PluginSocket(front, "greeter")
                    .call(SERVICE, "Greet", WireMessage.EMPTY, Duration.ofSeconds(30));

            assertThat(answer.text(1)).isEqualTo("hello");
        }
    }

    @Test
    void theSocketIsRecreatedAfterAnInterruptHasClosedIt(@TempDir Path directory) throws InterruptedException {
        var attempts = new CountDownLatch(2);
        OnDemandSocket.Acceptance interruptedOnce = listener -> {
            attempts.countDown();
            if (attempts.getCount() > 0) {
                Thread.currentThread().interrupt();
            }
            return listener.accept();
        };
        Path behind = directory.resolve("behind.sock");
        Path front = directory.resolve("front.sock");
        try (var _ = new PluginServer(behind, SERVICE, Map.of("Greet", request -> request));
                var _ = new OnDemandSocket(front, () -> behind, interruptedOnce)) {
            attempts.await();
            WireMessage answer = new PluginSocket(front, "greeter")
                    .call(SERVICE, "Greet", WireMessage.EMPTY.with(1, "hello"), Duration.ofSeconds(30));

            assertThat(answer.text(1)).isEqualTo("hello");
        }
    }
}
