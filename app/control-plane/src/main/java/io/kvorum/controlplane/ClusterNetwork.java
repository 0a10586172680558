package io.kvorum.controlplane;

import io.kvorum.model.IpNetwork;

/** The cluster's IP ranges, node ports and DNS settings. */
public record ClusterNetwork(
        IpNetwork clusterCidr,
        IpNetwork serviceCidr,
        int firstNodePort,
        int lastNodePort,
        String clusterDns,
        String clusterDomain) {
    /** The default network settings of K3s. */
    public static final ClusterNetwork STANDARD = new ClusterNetwork(
            IpNetwork.parse("10.42.0.0/16"),
            IpNetwork.parse("10.43.0.0/16"),
            30000,
            32767,
            "10.43.0.10",
            "cluster.local");
}
