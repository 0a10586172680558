package io.kvorum.kubelet.config;

import java.nio.file.Path;

/** Where the node agent keeps its things; the same places as K3s. */
public record NodePaths(Path agent, Path kubelet, Path run, Path podLogs, Path containerLogs) {
    /** The places of a normal install, for a data folder such as {@code /var/lib/rancher/k3s}. */
    public static NodePaths under(Path data) {
        return new NodePaths(
                data.resolve("agent"),
                Path.of("/var/lib/kubelet"),
                Path.of("/run/k3s"),
                Path.of("/var/log/pods"),
                Path.of("/var/log/containers"));
    }

    public Path images() {
        return agent.resolve("images");
    }

    public Path staticPods() {
        return agent.resolve("pod-manifests");
    }

    public Path containerdConfig() {
        return agent.resolve("etc/containerd/config.toml");
    }

    /** Which socket crictl asks on this node. */
    public Path crictlConfig() {
        return agent.resolve("etc/crictl.yaml");
    }

    public Path registryHosts() {
        return agent.resolve("etc/containerd/certs.d");
    }

    public Path cniConfig() {
        return agent.resolve("etc/cni/net.d");
    }

    /** Where those who extend the pods' network on K3s put their plugins, such as Multus and Istio. */
    public Path cniPlugins() {
        return agent.resolveSibling("data").resolve("cni");
    }

    public Path containerdRoot() {
        return agent.resolve("containerd");
    }

    public Path containerdLog() {
        return containerdRoot().resolve("containerd.log");
    }

    /** Links to the programs that this node has selected. */
    public Path programs() {
        return run.resolve("bin");
    }

    public Path containerdRun() {
        return run.resolve("containerd");
    }

    public Path containerdSocket() {
        return containerdRun().resolve("containerd.sock");
    }

    /** Where storage drivers listen, each in a folder of its name. */
    public Path plugins() {
        return kubelet.resolve("plugins");
    }

    /** Where their registrars listen. */
    public Path pluginRegistry() {
        return kubelet.resolve("plugins_registry");
    }

    /** Where device plugins listen, and register. */
    public Path devicePlugins() {
        return kubelet.resolve("device-plugins");
    }

    /** The default root of local-path volumes. */
    public Path localVolumes() {
        return agent.resolveSibling("storage");
    }

    /** Records which namespaces may use the images that were pulled with credentials. */
    public Path imagePullRecords() {
        return agent.resolve("image-pulls");
    }

    public Path pods() {
        return kubelet.resolve("pods");
    }

    public Path pod(String uid) {
        return pods().resolve(uid);
    }
}
