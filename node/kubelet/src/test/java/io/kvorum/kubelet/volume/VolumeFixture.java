package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiDrivers;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.desired.PodFields;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.meter.VolumeMeters;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A node with 1 GiB and the pod "till", with a ConfigMap "settings" and a Secret "keys" that both contain a=1. */
public final class VolumeFixture {
    static final long NODE_BYTES = 1L << 30;
    static final String UID = "1234";

    final FakeClusterObjects objects = new FakeClusterObjects();
    final FakeMounts mounts = new FakeMounts();
    final FakeImageVolumes images = new FakeImageVolumes(mounts);
    final List<SetupFailed> outdated = new ArrayList<>();
    final VolumeMeters meters = new VolumeMeters();
    final NodePaths paths;
    final PodVolumes volumes;

    VolumeFixture(Path directory) {
        paths = new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory);
        CsiMounter ofDrivers = new CsiMounter(paths, objects, new CsiDrivers(), mounts, Duration.ofMillis(1));
        volumes = new PodVolumes(
                paths, objects, new PodVolumes.Sources(ofDrivers, images, meters), mounts, InstantSource.system());
        objects.configMaps.put(
                "settings", new ConfigMapBuilder().addToData("a", "1").build());
        objects.secrets.put("keys", new SecretBuilder().addToData("a", "MQ==").build());
    }

    public static VolumeBuilder volume() {
        return new VolumeBuilder().withName("v");
    }

    public static PodBuilder pod(Volume... volumes) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("till")
                .withUid(UID)
                .endMetadata()
                .withNewSpec()
                .withNodeName("h2")
                .withContainers(new ContainerBuilder()
                        .withName("main")
                        .withVolumeMounts(Stream.of(volumes)
                                .filter(volume -> volume.getPersistentVolumeClaim() == null)
                                .map(volume -> new VolumeMountBuilder()
                                        .withName(volume.getName())
                                        .withMountPath("/" + volume.getName())
                                        .build())
                                .toList())
                        .build())
                .withVolumes(volumes)
                .endSpec();
    }

    static PodFields fields(Pod pod) {
        return new PodFields(pod, List.of("192.0.2.1"), List.of(), 1000, NODE_BYTES, 0);
    }

    /** Sets up a pod with only this volume. */
    PreparedVolume begin(Volume volume) {
        return begin(pod(volume).build());
    }

    PreparedVolume begin(Pod pod) {
        volumes.setUp(fields(pod));
        return refresh(pod);
    }

    PreparedVolume refresh(Pod pod) {
        return volumes.refresh(fields(pod), outdated::add)
                .get(pod.getSpec().getVolumes().getFirst().getName());
    }
}
