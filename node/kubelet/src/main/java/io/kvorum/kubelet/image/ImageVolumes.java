package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Path;

/** Mounts images as volumes. Thread-safe, with one thread per pod at a time. */
public interface ImageVolumes {
    /**
     * Pulls a volume's image and mounts it.
     *
     * @param place an empty directory
     * @throws io.kvorum.kubelet.desired.SetupFailed if the image is not available yet
     */
    void mount(Pod pod, Volume volume, Path place);

    /**
     * Releases an unmounted image. Idempotent.
     *
     * @throws IOException if the runtime fails to release it
     */
    void release(String podUid, String volume) throws IOException;
}
