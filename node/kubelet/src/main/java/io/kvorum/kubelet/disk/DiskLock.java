package io.kvorum.kubelet.disk;

import io.kvorum.kubelet.csi.VolumeLock;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.MountFailed;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.time.Duration;

/** A lock per disk. An operation may take long and blocks no other disk. Thread-safe. */
public final class DiskLock {
    private static final String REASON = "FailedMount";
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    private final VolumeLock turns = new VolumeLock(LONGEST_WAIT);

    /** An operation that runs under a disk's lock. */
    @FunctionalInterface
    public interface Act {
        void run() throws IOException, InterruptedException;
    }

    /** @throws SetupFailed if the disk is unusable, or the lock is not acquired in time */
    public void take(String disk, Act act) throws IOException {
        if (!turns.begin(disk)) {
            throw new SetupFailed(REASON, "another pod is still waiting for its disk");
        }
        try {
            act.run();
        } catch (DiskFailed | MountFailed | CommandFailed failure) {
            throw new SetupFailed(REASON, String.valueOf(failure.getMessage()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SetupFailed(REASON, "the kubelet is stopping");
        } finally {
            turns.end(disk);
        }
    }
}
