package io.kvorum.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Revision;
import io.kvorum.snapshot.restore.RevisionJump;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionJumpTest {
    @ParameterizedTest
    @ValueSource(strings = {"1970-01-01T00:01:00Z", "2027-03-01T00:00:00Z", "9999-01-01T00:00:00Z"})
    void aLaterRestoreOnANewHostStartsAboveTheEarlierOne(Instant first) {
        assertThat(start(0, first.plusSeconds(10)))
                .isGreaterThan(start(0, first) + 1_000_000)
                .isLessThan(1L << 53);
    }

    @Test
    void theReplacedStoreDecidesWhenTheClockWasSetBack() {
        long first = start(0, Instant.parse("2030-01-01T00:00:00Z"));

        assertThat(start(first, Instant.parse("2027-01-01T00:00:00Z"))).isEqualTo(first + 1_000_000_000);
    }

    private static long start(long replaced, Instant now) {
        return new RevisionJump(new Revision(replaced), now)
                .from(new Revision(300))
                .value();
    }
}
