package io.kvorum.drbd;

import static io.kvorum.drbd.Volumes.copy;
import static io.kvorum.replication.Copy.State.CURRENT;
import static io.kvorum.replication.Copy.State.STALE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.CopyReport;
import io.kvorum.replication.CopyReport.Activity;
import io.kvorum.replication.DeviceState;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import io.kvorum.replication.ReplicatedVolume;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerificationMarksTest {
    private static final String OWNER = "a".repeat(16);
    private static final String SELF = "b".repeat(16);

    private Duration now = Duration.ZERO;
    private final VerificationMarks marks = new VerificationMarks(SELF, () -> now.toNanos());

    @ParameterizedTest
    @CsvSource({
        "1, 4096, 4096, OUTDATED, true",
        "2, 0, 4096, UP_TO_DATE, true",
        "1, 4096, 0, OUTDATED, false",
        "1, 0, 4096, OUTDATED, false",
        "1, 4096, 4194304, CONSISTENT, false",
        "1, 4096, 4096, INCONSISTENT, false"
    })
    void onlyTheMarksOfAReportedOrInterruptedVerificationAreDifferences(
            long due, long reportedBytes, long markedBytes, Disk disk, boolean expected) {
        assertThat(marks.areDifferences(volume(due, reportedBytes), disconnected(disk, markedBytes)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"MOUNTED, false", "VERIFYING, true", "STANDBY, true"})
    void aDueVerificationExplainsNoMarksOfAnOwnerThatWasNotRunningIt(Activity beforeReboot, boolean expected) {
        ReplicatedVolume volume = volume(2, 0);
        DeviceStatus status = disconnected(Disk.CONSISTENT, 1L << 30);

        marks.observe(volume.with(SELF, report(beforeReboot, 0)));
        marks.observe(volume.with(SELF, report(Activity.CONNECTING, 0)));
        marks.observe(status.state());
        assertThat(marks.areDifferences(volume, status)).isEqualTo(expected);

        marks.observe(new DeviceState(Link.CONNECTED, false, true, Disk.UP_TO_DATE, Disk.UP_TO_DATE, false));
        assertThat(marks.areDifferences(volume, status)).isTrue();
    }

    @Test
    void aCopyIsNotSetAsideWhileItsOwnerMayBeLost() {
        ReplicatedVolume volume = volume(2, 0);

        assertThat(maySetAsideAfter(0, volume, true)).isFalse();
        assertThat(maySetAsideAfter(50, volume, true)).isFalse();
        assertThat(maySetAsideAfter(600, volume, false)).isFalse();
        assertThat(maySetAsideAfter(600, volume, true)).isFalse();
        assertThat(maySetAsideAfter(120, volume, true)).isTrue();
        assertThat(maySetAsideAfter(1, volume.with(OWNER, report(Activity.MISSING, 0)), true))
                .isFalse();
    }

    private boolean maySetAsideAfter(int seconds, ReplicatedVolume volume, boolean isOwnerReady) {
        now = now.plusSeconds(seconds);
        return marks.maySetAside(volume, isOwnerReady);
    }

    private static ReplicatedVolume volume(long due, long reportedBytes) {
        return Volumes.of(Volumes.record(5, copy("a", CURRENT), copy("b", STALE)), due, false)
                .with(OWNER, report(Activity.MOUNTED, reportedBytes));
    }

    private static CopyReport report(Activity activity, long differingBytes) {
        return new CopyReport(activity, 0, "", new CopyReport.Results(0, 1, differingBytes, false));
    }

    private static DeviceStatus disconnected(Disk disk, long markedBytes) {
        return new DeviceStatus(
                new DeviceState(Link.CONNECTING, false, false, disk, Disk.UNKNOWN, false), 0, markedBytes, false);
    }
}
