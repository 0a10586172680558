package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.registry.Registries;
import io.kvorum.kubelet.registry.RegistryHosts;
import java.nio.file.Path;

/** Settings of containerd for tests. */
final class ContainerdFixture {
    static final HostFeatures HOST = new HostFeatures(true, true, true, CgroupDriver.CGROUPFS);

    private ContainerdFixture() {}

    /** Its ctr is the file of that name in the data directory. */
    static ContainerdSettings settings(Path data, ContainerDefaults defaults, HostFeatures host) {
        NodePaths paths = NodePaths.under(data);
        return new ContainerdSettings(
                paths,
                new ContainerdPrograms(data, new ContainerdVersion(1, 7), data.resolve("ctr"), data),
                CniDirectories.of(PodNetwork.BUILT_IN, paths),
                "rancher/mirrored-pause:3.6",
                defaults,
                host,
                10010,
                new RegistryHosts(Registries.NONE));
    }
}
