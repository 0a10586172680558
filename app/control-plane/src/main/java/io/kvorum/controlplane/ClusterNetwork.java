package io.kvorum.controlplane;

import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.stream.Stream;

/** The cluster's IP ranges, node ports and DNS settings. Each list has one entry for each IP family, the primary one first. */
public record ClusterNetwork(
        List<String> clusterCidrs,
        List<String> serviceCidrs,
        int firstNodePort,
        int lastNodePort,
        List<String> clusterDns,
        String clusterDomain) {
    /** The default network settings of K3s. */
    public static final ClusterNetwork STANDARD = new ClusterNetwork(
            List.of("10.42.0.0/16"), List.of("10.43.0.0/16"), 30000, 32767, List.of("10.43.0.10"), "cluster.local");

    public ClusterNetwork {
        clusterCidrs = List.copyOf(clusterCidrs);
        serviceCidrs = List.copyOf(serviceCidrs);
        clusterDns = List.copyOf(clusterDns);
    }

    /** Returns the cluster IP of the Service {@code kubernetes}. */
    public String apiServiceAddress() {
        return IpNetwork.parse(serviceCidrs.getFirst()).addressAt(1);
    }

    public List<String> allCidrs() {
        return Stream.concat(clusterCidrs.stream(), serviceCidrs.stream()).toList();
    }
}
