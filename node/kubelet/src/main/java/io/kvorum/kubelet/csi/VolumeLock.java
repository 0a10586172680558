package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.plugin.PluginFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** A lock per volume, because CSI drivers may expect one call at a time for each volume. Thread-safe. */
public final class VolumeLock {
    /** An operation that runs under a volume's lock. */
    @FunctionalInterface
    interface Act {
        void run() throws IOException;
    }

    private final Duration longest;
    private final Set<String> taken = new HashSet<>();

    /** @param longest the maximum wait for the lock */
    public VolumeLock(Duration longest) {
        this.longest = longest;
    }

    /** @throws SetupFailed if the driver fails, or the lock is not acquired in time */
    void take(VolumeRecord volume, Act act) throws IOException {
        if (!begin(volume.uniqueName())) {
            throw failed("driver %s is still busy with volume %s for another pod"
                    .formatted(volume.driver(), volume.volume()));
        }
        try {
            act.run();
        } catch (PluginFailed failure) {
            throw failed(String.valueOf(failure.getMessage()));
        } finally {
            end(volume.uniqueName());
        }
    }

    private static SetupFailed failed(String why) {
        return new SetupFailed("FailedMount", why);
    }

    /** Returns false on timeout or interrupt. */
    public synchronized boolean begin(String volume) {
        long until = System.nanoTime() + longest.toNanos();
        try {
            while (!taken.add(volume)) {
                long leftMillis = (until - System.nanoTime()) / 1_000_000;
                if (leftMillis <= 0) {
                    return false;
                }
                wait(leftMillis);
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public synchronized void end(String volume) {
        taken.remove(volume);
        notifyAll();
    }
}
