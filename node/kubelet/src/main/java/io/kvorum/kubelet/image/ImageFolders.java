package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Path;

/** Shows the files of images in folders. Any thread, but one pod on one thread at a time. */
public interface ImageFolders {
    /**
     * Brings the image that a volume names, and mounts its files.
     *
     * @param place an empty folder
     * @throws io.kvorum.kubelet.desired.SetupFailed when the image is not there yet
     */
    void mount(Pod pod, Volume volume, Path place);

    /**
     * Lets go of an image whose files are unmounted; safe to repeat.
     *
     * @throws IOException when the runtime does not let go of it
     */
    void release(String podUid, String volume) throws IOException;
}
