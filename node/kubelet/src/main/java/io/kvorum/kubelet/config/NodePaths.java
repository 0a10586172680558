package io.kvorum.kubelet.config;

import io.kvorum.nodestate.NodeFile;
import java.nio.file.Path;
import java.util.Objects;

/** The kubelet's directories and files, at the same paths as in K3s. */
public record NodePaths(Path agent, Path kubelet, Path run, Path podLogs, Path containerLogs) {
    static final Path DEFAULT_ROOT = NodeFile.KUBELET_ROOT.path();

    /** Returns the standard paths for a data directory such as {@code /var/lib/rancher/k3s}. */
    public static NodePaths under(Path data) {
        return new NodePaths(
                NodeFile.AGENT.in(data),
                DEFAULT_ROOT,
                NodeFile.RUN.path(),
                NodeFile.POD_LOGS.path(),
                NodeFile.CONTAINER_LOGS.path());
    }

    public NodePaths withRoot(Path root) {
        return new NodePaths(agent, root, run, podLogs, containerLogs);
    }

    public Path data() {
        return Objects.requireNonNull(agent.getParent());
    }

    public Path images() {
        return NodeFile.IMAGES.inAgent(agent);
    }

    public Path staticPods() {
        return NodeFile.STATIC_PODS.inAgent(agent);
    }

    public Path kubeletConfigs() {
        return NodeFile.KUBELET_CONFIGS.inAgent(agent);
    }

    public Path containerdConfig() {
        return NodeFile.CONTAINERD_CONFIG.inAgent(agent);
    }

    /** The file that names the CRI socket for crictl. */
    public Path crictlConfig() {
        return NodeFile.CRICTL_CONFIG.inAgent(agent);
    }

    public Path registryHosts() {
        return NodeFile.REGISTRY_HOSTS.inAgent(agent);
    }

    public Path wireGuardKey() {
        return NodeFile.WIREGUARD_KEY.inAgent(agent);
    }

    public Path cniConfig() {
        return NodeFile.CNI_CONFIG.inAgent(agent);
    }

    /** The directory in which K3s users install additional CNI plugins, such as Multus and Istio. */
    public Path cniPlugins() {
        return agent.resolveSibling("data").resolve("cni");
    }

    public Path containerdRoot() {
        return NodeFile.CONTAINERD_ROOT.inAgent(agent);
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

    public Path volumeHolds() {
        return NodeFile.VOLUME_HOLDS.inAgent(agent);
    }

    public Path imagePlan() {
        return NodeFile.IMAGE_PLAN.inAgent(agent);
    }

    /** Records which namespaces may use the images that were pulled with credentials. */
    public Path imagePullRecords() {
        return NodeFile.IMAGE_PULLS.inAgent(agent);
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
