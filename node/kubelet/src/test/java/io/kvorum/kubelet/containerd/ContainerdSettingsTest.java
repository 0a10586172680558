package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.linux.CgroupDriver;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ContainerdSettingsTest {
    private static String toml(ContainerDefaults defaults, HostFeatures host) {
        return ContainerdFixture.settings(Path.of("/var/lib/rancher/k3s"), defaults, host)
                .toToml();
    }

    @Test
    void containerdUsesTheK3sPaths() {
        String toml = toml(ContainerDefaults.USUAL, ContainerdFixture.HOST);

        assertThat(toml)
                .contains("root = \"/var/lib/rancher/k3s/agent/containerd\"")
                .contains("state = \"/run/k3s/containerd\"")
                .contains("address = \"/run/k3s/containerd/containerd.sock\"")
                .contains("conf_dir = \"/var/lib/rancher/k3s/agent/etc/cni/net.d\"")
                .contains("sandbox_image = \"rancher/mirrored-pause:3.6\"");
    }

    @Test
    void usesOnlyTheFeaturesThatTheHostHas() {
        assertThat(toml(ContainerDefaults.USUAL, new HostFeatures(false, true, false, CgroupDriver.CGROUPFS)))
                .contains("restrict_oom_score_adj = true", "disable_apparmor = false")
                .contains("disable_hugetlb_controller = true", "SystemdCgroup = false");
        assertThat(toml(ContainerDefaults.USUAL, new HostFeatures(true, false, true, CgroupDriver.SYSTEMD)))
                .contains("restrict_oom_score_adj = false", "disable_apparmor = true")
                .contains("disable_hugetlb_controller = false", "SystemdCgroup = true");
    }

    @Test
    void defaultRuntimeAndSnapshotterAreConfigurable() {
        assertThat(toml(new ContainerDefaults("nvidia", "native"), ContainerdFixture.HOST))
                .contains("default_runtime_name = \"nvidia\"")
                .contains("snapshotter = \"native\"");
    }
}
