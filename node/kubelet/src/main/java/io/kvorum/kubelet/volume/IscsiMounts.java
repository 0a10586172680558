package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.iscsi.IscsiDisk;
import io.kvorum.kubelet.iscsi.IscsiDisksInUse;
import io.kvorum.kubelet.iscsi.IscsiVolumes;
import io.kvorum.kubelet.linux.Mounts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Mounts iSCSI volumes, separately for each pod. Thread-safe, with one thread per pod at a time. */
final class IscsiMounts {
    private final NodePaths paths;
    private final ClusterObjects objects;
    private final Mounts mounts;
    private final IscsiVolumes targets;
    private final IscsiDisksInUse inUse;

    IscsiMounts(NodePaths paths, ClusterObjects objects, Mounts mounts) {
        this.paths = paths;
        this.objects = objects;
        this.mounts = mounts;
        this.targets = new IscsiVolumes(paths.plugins().resolve("kubernetes.io/iscsi-targets"), mounts);
        this.inUse = new IscsiDisksInUse(paths);
    }

    /** @param volume the name of the PersistentVolume, or of the pod's volume if it is inline */
    Path mount(Pod pod, String volume, IscsiDisk disk) throws IOException {
        String uid = pod.getMetadata().getUid();
        Path place = places(uid).resolve(volume);
        Files.createDirectories(place);
        inUse.add(uid, disk);
        if (!mounts.isMounted(place)) {
            targets.mount(disk, disk.secret().map(this::data).orElse(Map.of()), place);
        }
        return place;
    }

    private Map<String, String> data(IscsiDisk.SecretName name) {
        Map<String, String> plain = new TreeMap<>();
        objects.secret(name.namespace(), name.name())
                .flatMap(secret -> Optional.ofNullable(secret.getData()))
                .orElseThrow(() -> new SetupFailed(
                        "FailedMount",
                        "secret \"%s/%s\" with the target's credentials not found"
                                .formatted(name.namespace(), name.name())))
                .forEach((key, value) ->
                        plain.put(key, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)));
        return plain;
    }

    /** The directory in which a pod's disks are mounted. */
    Path places(String podUid) {
        return paths.pod(podUid).resolve("volumes/kubernetes.io~iscsi");
    }

    /** Logs out of the targets of a pod's unmounted disks, unless other pods use them. Idempotent. */
    void letGo(String podUid) throws IOException {
        for (String target : inUse.targets(podUid)) {
            try {
                targets.letGo(target, inUse.luns(podUid, target));
            } catch (SetupFailed failure) {
                throw new IOException(failure.message(), failure);
            }
            inUse.remove(podUid, target);
        }
    }
}
