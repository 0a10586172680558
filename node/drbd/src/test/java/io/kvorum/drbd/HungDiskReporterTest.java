package io.kvorum.drbd;

import static io.kvorum.drbd.Volumes.copy;
import static io.kvorum.replication.Copy.State.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HungDiskReporterTest {
    private static final String OWNER = "a".repeat(16);
    private static final CopyReport MOUNTED =
            new CopyReport(CopyReport.Activity.MOUNTED, 0, "", new CopyReport.Results(1, 2, 0, true));

    private ReplicatedVolume volume = Volumes.of(Volumes.record(5, copy("a", CURRENT), copy("b", CURRENT)), 2, false)
            .with(OWNER, MOUNTED);
    private Duration now = Duration.ZERO;
    private int requests;
    private int recoveries;
    private final HungDiskReporter reporter = new HungDiskReporter(
            new ReportStore(),
            new CopyDirectory(Path.of("unused"), "pvc-1", OWNER),
            () -> now.toNanos(),
            () -> recoveries++);

    @Test
    void aHangIsReportedWithoutTheWorkerUntilTheDiskResponds() throws IOException {
        observeAfter(0, 7);
        observeAfter(59, 7);
        assertThat(requests).isZero();

        observeAfter(1, 7);
        assertThat(reporter.isHung()).isTrue();
        assertThat(volume.ownerReport().diskHung()).isTrue();
        assertThat(volume.ownerReport().results()).isEqualTo(MOUNTED.results());

        volume = volume.with(OWNER, MOUNTED);
        observeAfter(5, 7);
        assertThat(volume.ownerReport().diskHung()).isTrue();
        assertThat(recoveries).isZero();

        observeAfter(5, 8);
        observeAfter(5, 9);
        assertThat(reporter.isHung()).isFalse();
        assertThat(recoveries).isOne();
    }

    private void observeAfter(int seconds, long completed) throws IOException {
        now = now.plusSeconds(seconds);
        reporter.observe(Map.of(Path.of("data"), new HungDisk.Counters(completed, 1)));
    }

    private final class ReportStore implements Arbiter {
        @Override
        public Listing list() {
            return new Listing(List.of(volume));
        }

        @Override
        public Response send(Request request) {
            requests++;
            assertThat(request.transition()).isNull();
            CopyReport report = request.report();
            if (report != null) {
                volume = volume.with(request.copy(), report);
            }
            return new Response(false, volume, "", null, null);
        }
    }
}
