package io.kvorum.kubelet.containerd;

import java.nio.file.Path;

/** The containerd that a node runs, with the ctr and the CNI plugins that it uses. */
public record ContainerdPrograms(Path containerd, ContainerdVersion version, Path ctr, Path cniPlugins) {}
