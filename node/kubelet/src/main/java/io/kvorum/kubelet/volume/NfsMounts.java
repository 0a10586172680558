package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.NFSVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.UrlHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Mounts NFS volumes, separately for each pod. Thread-safe, with one thread per pod at a time. */
final class NfsMounts {
    private final NodePaths paths;
    private final Mounts mounts;

    NfsMounts(NodePaths paths, Mounts mounts) {
        this.paths = paths;
        this.mounts = mounts;
    }

    /** @param volume the name of the PersistentVolume, or of the pod's volume if it is inline */
    Path mount(Pod pod, String volume, NFSVolumeSource source, List<String> options) throws IOException {
        Path place = place(pod, volume);
        if (!mounts.isMounted(place)) {
            Files.createDirectories(place);
            List<String> all = new ArrayList<>(options);
            if (Boolean.TRUE.equals(source.getReadOnly())) {
                all.add("ro");
            }
            mounts.mountShare(
                    "nfs",
                    (IpNetwork.address(source.getServer()).isPresent()
                                    ? UrlHost.of(source.getServer())
                                    : source.getServer())
                            + ":" + source.getPath(),
                    place,
                    all);
        }
        return place;
    }

    private Path place(Pod pod, String volume) {
        return paths.pod(pod.getMetadata().getUid())
                .resolve("volumes/kubernetes.io~nfs")
                .resolve(volume);
    }
}
