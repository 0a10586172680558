package io.kvorum.kubelet.volume;

import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.model.Bytes;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes that one pod's ConfigMap, Secret, downward API and projected volumes expand to, and how many large volumes the
 * kubelet holds in memory at once. Used by one thread for one pass over a pod's volumes.
 */
final class ProjectionBudget {
    private static final long MAX_POD_BYTES = 32 << 20;
    private static final long LARGE_VOLUME_BYTES = 2 << 20;
    /** The cost of a file besides its content: its entry in memory and its inode. */
    private static final int FILE_OVERHEAD_BYTES = 256;

    private static final Duration WAIT = Duration.ofSeconds(30);

    private final Semaphore largeVolumes;
    private long podBytes;
    private long volumeBytes;
    private boolean holdsPermit;

    /** @param largeVolumes shared by all pods of the node */
    ProjectionBudget(Semaphore largeVolumes) {
        this.largeVolumes = largeVolumes;
    }

    /** @throws SetupFailed when the pod is over its budget, or other large volumes take too long */
    void charge(String path, Bytes content) {
        long bytes = (long) FILE_OVERHEAD_BYTES + path.length() + content.length();
        podBytes += bytes;
        volumeBytes += bytes;
        if (podBytes > MAX_POD_BYTES) {
            throw new SetupFailed(
                    "FailedMount",
                    "the pod's ConfigMap, Secret, downwardAPI and projected volumes hold more than %d MiB; use an image or a persistent volume"
                            .formatted(MAX_POD_BYTES >> 20));
        }
        if (volumeBytes > LARGE_VOLUME_BYTES && !holdsPermit) {
            acquire();
        }
    }

    private void acquire() {
        try {
            holdsPermit = largeVolumes.tryAcquire(WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!holdsPermit) {
            throw new SetupFailed("FailedMount", "timed out waiting for other large volumes to be written");
        }
    }

    /** Must be called once a volume's files are no longer in memory, also after a failure. */
    void endVolume() {
        volumeBytes = 0;
        if (holdsPermit) {
            holdsPermit = false;
            largeVolumes.release();
        }
    }
}
