package io.kvorum.jraft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.wire.FollowerReport;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private List<FollowerReport> followers = List.of();
    private long freeBytes = 1L << 40;
    private final LogRetention retention = new LogRetention(10_000, () -> followers, () -> freeBytes);

    private void followerAt(long index, int silentSeconds) {
        retention.marked(10_000, 0);
        followers = List.of(new FollowerReport(index, Duration.ofSeconds(silentSeconds), false));
    }

    @Test
    void logTruncationIsDueAfterEnoughEntriesOrBytes() {
        assertThat(retention.isMarkDue(9_999, LogRetention.INTERVAL_BYTES - 1)).isFalse();
        assertThat(retention.isMarkDue(10_000, 1)).isTrue();
        assertThat(retention.isMarkDue(64, LogRetention.INTERVAL_BYTES)).isTrue();
    }

    @Test
    void logTruncationWaitsForAFollowerThatStillNeedsTheEntries() {
        followerAt(9_999, 3);
        assertThat(retention.isMarkDue(100_000, 30 << 20)).isFalse();
        followerAt(10_000, 3);
        assertThat(retention.isMarkDue(100_000, 30 << 20)).isTrue();
    }

    @Test
    void logTruncationDoesNotWaitForAnUnresponsiveFollower() {
        followerAt(5, 31);
        assertThat(retention.isMarkDue(20_000, 1)).isTrue();
    }

    @Test
    void logTruncationIsNotPostponedBeyondTheByteLimitOrTheFreeDiskSpace() {
        followerAt(5, 0);
        assertThat(retention.isMarkDue(20_000, LogRetention.MAX_POSTPONED_BYTES))
                .isTrue();
        freeBytes = 20 << 20;
        assertThat(retention.isMarkDue(20_000, 30 << 20)).isTrue();
    }

    @Test
    void logTruncationWaitsForAResumableTransferUpToTheByteLimit() {
        followerAt(5, 120);
        retention.postponeWhile(() -> true);

        assertThat(retention.isMarkDue(20_000, 1)).isFalse();
        assertThat(retention.isMarkDue(20_000, LogRetention.MAX_POSTPONED_BYTES))
                .isTrue();
    }
}
