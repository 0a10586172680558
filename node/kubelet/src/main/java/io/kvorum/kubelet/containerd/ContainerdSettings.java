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
                # Generated at every start. To customize it, create config.toml.tmpl.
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
                  enable_selinux = %s
                  enable_unprivileged_ports = true
                  enable_unprivileged_icmp = true
                  sandbox_image = "%s"
                  disable_apparmor = %s
                  restrict_oom_score_adj = %s
                  disable_hugetlb_controller = %s
                  max_container_log_line_size = 16384
                  device_ownership_from_security_context = %s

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
                                defaults.hasSeLinux(),
                                pauseImage,
                                !host.hasAppArmor(),
                                !host.canLowerOomScore(),
                                !host.hasHugePageController(),
                                defaults.hasNonrootDevices(),
                                defaults.snapshotter(),
                                defaults.runtime(),
                                host.usesSystemd(),
                                cni.plugins(),
                                cni.configurations(),
                                paths.registryHosts())
                + (programs.version().hasTransferService() ? LOCAL_PULL : "")
                + registries.credentialsToml();
    }

    /** Returns the same configuration in the format of containerd 2. */
    String toVersion3Toml() {
        return """
                # Generated at every start from config-v3.toml.tmpl.
                version = 3
                root = "%s"
                state = "%s"

                [grpc]
                  address = "%s"

                [plugins."io.containerd.internal.v1.opt"]
                  path = "%1$s"

                [plugins."io.containerd.grpc.v1.cri"]
                  stream_server_address = "127.0.0.1"
                  stream_server_port = "%d"

                [plugins."io.containerd.cri.v1.images"]
                  snapshotter = "%s"
                  use_local_image_pull = true

                [plugins."io.containerd.cri.v1.images".pinned_images]
                  sandbox = "%s"

                [plugins."io.containerd.cri.v1.images".registry]
                  config_path = "%s"

                """.formatted(
                                paths.containerdRoot(),
                                paths.containerdRun(),
                                paths.containerdSocket(),
                                streamPort,
                                defaults.snapshotter(),
                                pauseImage,
                                paths.registryHosts())
                + version3RuntimePlugin()
                + registries.credentialsToml("io.containerd.cri.v1.images");
    }

    private String version3RuntimePlugin() {
        // TOML forbids repeating a table, and templates define this one to set the default runtime.
        String defaultRuntime =
                defaults.runtime().equals(ContainerDefaults.USUAL.runtime()) ? "" : """

                [plugins."io.containerd.cri.v1.runtime".containerd]
                  default_runtime_name = "%s"
                """.formatted(defaults.runtime());
        return """
                [plugins."io.containerd.cri.v1.runtime"]
                  enable_selinux = %s
                  disable_apparmor = %s
                  restrict_oom_score_adj = %s
                  disable_hugetlb_controller = %s
                  device_ownership_from_security_context = %s
                %s
                [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
                  runtime_type = "io.containerd.runc.v2"

                [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc.options]
                  SystemdCgroup = %s
                """.formatted(
                                defaults.hasSeLinux(),
                                !host.hasAppArmor(),
                                !host.canLowerOomScore(),
                                !host.hasHugePageController(),
                                defaults.hasNonrootDevices(),
                                defaultRuntime,
                                host.usesSystemd())
                + version3Cni();
    }

    private String version3Cni() {
        boolean hasOneDirectory = programs.version().equals(new ContainerdVersion(2, 0));
        return """

                [plugins."io.containerd.cri.v1.runtime".cni]
                  %s
                  conf_dir = "%s"
                  use_internal_loopback = true
                """.formatted(
                        (hasOneDirectory ? "bin_dir = \"%s\"" : "bin_dirs = [\"%s\"]").formatted(cni.plugins()),
                        cni.configurations());
    }
}
