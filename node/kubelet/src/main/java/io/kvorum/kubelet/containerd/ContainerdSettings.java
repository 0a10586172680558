package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.registry.RegistryHosts;

/** The settings of containerd's config.toml, and their rendering. Immutable. */
public record ContainerdSettings(
        NodePaths paths,
        ContainerdPrograms programs,
        CniDirectories cni,
        String pauseImage,
        ContainerDefaults defaults,
        HostFeatures host,
        int streamPort,
        RegistryHosts registries) {

    private static final String LOCAL_PULL =
            "\n[plugins.\"io.containerd.cri.v1.images\"]\n  use_local_image_pull = true\n";

    /** Returns the configuration file in the format of containerd 1.6 and later. */
    public String toToml() {
        return """
                # Written at every start. Put your own version beside it as config.toml.tmpl.
                version = 2
                root = "%s"
                state = "%s"

                [grpc]
                  address = "%s"

                [plugins."io.containerd.internal.v1.opt"]
                  path = "%s"

                [plugins."io.containerd.grpc.v1.cri"]
                  stream_server_address = "127.0.0.1"
                  stream_server_port = "%d"
                  enable_selinux = false
                  enable_unprivileged_ports = true
                  enable_unprivileged_icmp = true
                  sandbox_image = "%s"
                  disable_apparmor = %s
                  restrict_oom_score_adj = %s
                  disable_hugetlb_controller = %s
                  max_container_log_line_size = 16384

                [plugins."io.containerd.grpc.v1.cri".containerd]
                  snapshotter = "%s"
                  default_runtime_name = "%s"

                [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
                  runtime_type = "io.containerd.runc.v2"

                [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
                  SystemdCgroup = %s

                [plugins."io.containerd.grpc.v1.cri".cni]
                  bin_dir = "%s"
                  conf_dir = "%s"

                [plugins."io.containerd.grpc.v1.cri".registry]
                  config_path = "%s"
                """.formatted(
                                paths.containerdRoot(),
                                paths.containerdRun(),
                                paths.containerdSocket(),
                                paths.containerdRoot(),
                                streamPort,
                                pauseImage,
                                !host.hasAppArmor(),
                                !host.canLowerOomScore(),
                                !host.hasHugePageController(),
                                defaults.snapshotter(),
                                defaults.runtime(),
                                host.usesSystemd(),
                                cni.plugins(),
                                cni.configurations(),
                                paths.registryHosts())
                + (programs.version().hasTransferService() ? LOCAL_PULL : "")
                + registries.credentialsToml();
    }
}
