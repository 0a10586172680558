package io.kvorum.drbd;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that the disk of one copy hangs, so that its peer takes over. It uses no disk, and does not run on the copy's worker, which the
 * disk may block. One thread calls {@link #observe}, and any may call {@link #isHung}.
 */
final class HungDiskReporter {
    private static final Logger LOG = LoggerFactory.getLogger(HungDiskReporter.class);

    private final Arbiter arbiter;
    private final CopyDirectory copy;
    private final HungDisk disk;
    private final Runnable onRecovery;
    private volatile boolean isHung;
    private boolean isLogged;

    /** @param onRecovery makes the worker replace the report */
    HungDiskReporter(Arbiter arbiter, CopyDirectory copy, LongSupplier nanoTime, Runnable onRecovery) {
        this.arbiter = arbiter;
        this.copy = copy;
        this.disk = new HungDisk(nanoTime);
        this.onRecovery = onRecovery;
    }

    boolean isHung() {
        return isHung;
    }

    void observe(Map<Path, HungDisk.Counters> devices) throws IOException {
        boolean wasHung = isHung;
        disk.observe(devices);
        isHung = disk.isHung();
        if (isHung) {
            report();
        } else if (wasHung) {
            isLogged = false;
            onRecovery.run();
        }
    }

    /** Reads the report each time, because a step of the worker that began before the hang may have replaced it. */
    private void report() throws IOException {
        ReplicatedVolume volume = send(null);
        if (volume != null && !volume.report(copy.id()).diskHung()) {
            String problem = "its disk has completed no request for %d s".formatted(HungDisk.LIMIT.toSeconds());
            var _ = send(new CopyReport(
                    CopyReport.Activity.STOPPED,
                    0,
                    problem,
                    volume.report(copy.id()).results(),
                    true));
        }
        // The log may be on the same disk, so it comes last.
        if (!isLogged) {
            isLogged = true;
            LOG.atError().addKeyValue("volume", copy.volume()).log("the disk of a replicated volume hangs; check it");
        }
    }

    private @Nullable ReplicatedVolume send(@Nullable CopyReport report) throws IOException {
        return arbiter.send(new Arbiter.Request(copy.volume(), copy.id(), 0, null, null, null, report, false))
                .volume();
    }
}
