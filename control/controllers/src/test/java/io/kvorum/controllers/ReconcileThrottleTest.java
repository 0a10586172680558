package io.kvorum.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.ObjectKey;
import io.kvorum.client.reconcile.Result;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReconcileThrottleTest {
    private static final ObjectKey KEY = new ObjectKey("default", "web");

    private long nowNanos;
    private int reconciliations;
    private final ReconcileThrottle pacing = new ReconcileThrottle(() -> nowNanos);

    @Test
    void eventsOfALargeOwnerAreHandledTogether() {
        for (int millis = 0; millis < 1000; millis++) {
            nowNanos = Duration.ofMillis(millis).toNanos();
            pacing.reconcile(KEY, this::visitTenThousand);
        }

        assertThat(reconciliations).isEqualTo(2);
        assertThat(pacing.reconcile(KEY, this::visitTenThousand)).isEqualTo(Result.again(Duration.ofMillis(1)));
        assertThat(pacing.reconcile(new ObjectKey("default", "other"), this::visitTenThousand))
                .isEqualTo(Result.done());
    }

    private Result visitTenThousand(ObjectKey key) {
        reconciliations++;
        pacing.visited(key, 10_000);
        return Result.done();
    }
}
