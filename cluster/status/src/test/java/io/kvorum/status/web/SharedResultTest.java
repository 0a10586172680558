package io.kvorum.status.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;

/** Tests the limit on the cost of the status page's queries. */
class SharedResultTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void pauseIsProportionalToTheDurationOfTheQuery() throws InterruptedException {
        var result = new SharedResult(
                () -> {
                    nanos.addAndGet(Duration.ofSeconds(1).toNanos());
                    return IntNode.valueOf(runs.incrementAndGet());
                },
                30,
                nanos::get);

        assertThat(readAfter(0, result).asInt()).isEqualTo(1);
        assertThat(readAfter(29, result).asInt()).isEqualTo(1);
        assertThat(readAfter(1, result).asInt()).isEqualTo(2);
    }

    @Test
    void failureReplacesTheEarlierResult() throws InterruptedException {
        var result = new SharedResult(
                () -> {
                    if (runs.incrementAndGet() > 1) {
                        throw new IOException("the API server is unavailable");
                    }
                    return IntNode.valueOf(1);
                },
                30,
                nanos::get);

        assertThat(readAfter(0, result).asInt()).isEqualTo(1);
        assertThat(readAfter(2, result).has("error")).isTrue();
    }

    private JsonNode readAfter(int seconds, SharedResult result) throws InterruptedException {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
        result.refresh();
        return result.await(Duration.ofSeconds(30));
    }
}
