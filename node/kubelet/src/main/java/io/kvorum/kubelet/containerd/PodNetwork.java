package io.kvorum.kubelet.containerd;

/** Whose network pods are in. */
public enum PodNetwork {
    /** Ours: a bridge on each node, and ways between them. */
    BUILT_IN,
    /** Another CNI network, such as Calico or Cilium, which the cluster's administrator installs. */
    INSTALLED
}
