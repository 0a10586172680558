package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.kubelet.image.ImageVolumes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Mounts every image and records the releases. */
public final class FakeImageVolumes implements ImageVolumes {
    final List<String> released = new ArrayList<>();
    /** Makes releasing an image fail, as on a full disk. */
    boolean isDiskFull;

    private final FakeMounts mounts;

    public FakeImageVolumes(FakeMounts mounts) {
        this.mounts = mounts;
    }

    @Override
    public void mount(Pod pod, Volume volume, Path place) {
        if (isDiskFull) {
            throw new UncheckedIOException(new IOException("No space left on device"));
        }
        mounts.mountLayers(place, List.of(volume.getImage().getReference()));
    }

    @Override
    public void release(String podUid, String volume) {
        released.add(podUid + "/" + volume);
    }
}
