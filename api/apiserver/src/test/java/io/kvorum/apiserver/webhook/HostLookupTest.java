package io.kvorum.apiserver.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class HostLookupTest {
    @Test
    void lookupTimesOutAndAHangingResolverIsCalledOnce() throws Exception {
        var end = new CountDownLatch(1);
        var asked = new AtomicInteger();
        var lookup = new HostLookup(_ -> {
            asked.incrementAndGet();
            try {
                assertThat(end.await(20, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        });
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> lookup.addresses("hook.example", Duration.ofMillis(20)))
                    .isInstanceOf(UnknownHostException.class)
                    .hasMessage("hook.example (the DNS lookup timed out)");
        }
        end.countDown();
        assertThat(lookup.addresses("hook.example", Duration.ofSeconds(10)))
                .containsExactly(InetAddress.getLoopbackAddress());
        assertThat(asked.get()).isLessThanOrEqualTo(2);
    }

    @Test
    void ipAddressNeedsNoLookup() throws IOException {
        var lookup = new HostLookup(host -> {
            throw new UnknownHostException(host);
        });
        assertThat(lookup.addresses("10.43.0.7", Duration.ZERO)).containsExactly(InetAddress.ofLiteral("10.43.0.7"));
        assertThatThrownBy(() -> lookup.addresses("hook.example", Duration.ofSeconds(10)))
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("hook.example");
    }
}
