package io.kvorum.kubelet.config;

import java.nio.file.Path;

/** The kubelet's directories and files, at the same paths as in K3s. */
public record NodePaths(Path agent, Path kubelet, Path run, Path podLogs, Path containerLogs) {
    static final Path DEFAULT_ROOT = Path.of("/var/lib/kubelet");

    /** Returns the standard paths for a data directory such as {@code /var/lib/rancher/k3s}. */
    public static NodePaths under(Path data) {
        return new NodePaths(
                data.resolve("agent"),
                DEFAULT_ROOT,
                Path.of("/run/k3s"),
                Path.of("/var/log/pods"),
                Path.of("/var/log/containers"));
    }

    public NodePaths withRoot(Path root) {
        return new NodePaths(agent, root, run, podLogs, containerLogs);
    }

    public Path images() {
        return agent.resolve("images");
    }

    public Path staticPods() {
        return agent.resolve("pod-manifests");
    }

    public Path kubeletConfigs() {
        return agent.resolve("etc/kubelet.conf.d");
    }

    public Path containerdConfig() {
        return agent.resolve("etc/containerd/config.toml");
    }

    /** The file that names the CRI socket for crictl. */
    public Path crictlConfig() {
        return agent.resolve("etc/crictl.yaml");
    }

    public Path registryHosts() {
        return agent.resolve("etc/containerd/certs.d");
    }

    public Path wireGuardKey() {
        return agent.resolve("wireguard.key");
    }

    public Path cniConfig() {
        return agent.resolve("etc/cni/net.d");
    }

    /** The directory in which K3s users install additional CNI plugins, such as Multus and Istio. */
    public Path cniPlugins() {
        return agent.resolveSibling("data").resolve("cni");
    }

    public Path containerdRoot() {
        return agent.resolve("containerd");
    }

    public Path containerdLog() {
        return containerdRoot().resolve("containerd.log");
    }

    /** Links to the binaries that this node has selected. */
    public Path programs() {
        return run.resolve("bin");
    }

    public Path containerdRun() {
        return run.resolve("containerd");
    }

    public Path containerdSocket() {
        return containerdRun().resolve("containerd.sock");
    }

    /** The sockets of CSI drivers, each in a directory with the driver's name. */
    public Path plugins() {
        return kubelet.resolve("plugins");
    }

    /** The sockets of plugin registrars. */
    public Path pluginRegistry() {
        return kubelet.resolve("plugins_registry");
    }

    /** The sockets of device plugins and of their registration service. Plugins expect them here whatever the root directory is. */
    public Path devicePlugins() {
        return DEFAULT_ROOT.resolve("device-plugins");
    }

    /** The default root of local-path volumes. */
    public Path localVolumes() {
        return agent.resolveSibling("storage");
    }

    /** The copies of replicated volumes. */
    public Path replicatedVolumes() {
        return agent.resolveSibling("replicated");
    }

    /** Records which namespaces may use the images that were pulled with credentials. */
    public Path imagePullRecords() {
        return agent.resolve("image-pulls");
    }

    public Path pods() {
        return kubelet.resolve("pods");
    }

    /** The directory of a pod's volumes of one kind, such as {@code image}. */
    public Path volumes(String podUid, String kind) {
        return pod(podUid).resolve("volumes").resolve("kubernetes.io~" + kind);
    }

    public Path pod(String uid) {
        return pods().resolve(uid);
    }
}
