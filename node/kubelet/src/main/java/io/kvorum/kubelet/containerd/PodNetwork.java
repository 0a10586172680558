package io.kvorum.kubelet.containerd;

/** The provider of the pod network. */
public enum PodNetwork {
    /** The built-in network: a bridge on each node, and routes between them. */
    BUILT_IN,
    /** Another CNI network, such as Calico or Cilium, which the cluster's administrator installs. */
    INSTALLED
}
