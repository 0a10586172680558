package io.kvorum.server.node;

import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.kubelet.containerd.RuntimeEndpoints;
import io.kvorum.kubelet.containerd.RuntimeNetwork;
import io.kvorum.kubelet.image.CredentialProviders;
import io.kvorum.membership.node.ClusterSettings;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfig.RuntimeFlags;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts a node's flags into the settings of its container runtime. Stateless. */
public final class RuntimeStartup {
    private static final Logger LOG = LoggerFactory.getLogger(RuntimeStartup.class);

    private RuntimeStartup() {}

    public static RuntimeNetwork network(ServerConfig config) {
        ClusterNetwork network = config.network();
        return RuntimeNetwork.of(
                KubeletStartup.podNetwork(config.cluster().flannelBackend()),
                network.clusterDomain(),
                network.allCidrs(),
                System.getenv());
    }

    public static RuntimeNetwork network(ClusterSettings cluster) {
        return RuntimeNetwork.of(
                KubeletStartup.podNetwork(cluster.flannelBackend()),
                cluster.clusterDomain(),
                Stream.concat(cluster.clusterCidrs().stream(), cluster.serviceCidrs().stream())
                        .toList(),
                System.getenv());
    }

    static RuntimeEndpoints endpoints(RuntimeFlags flags) {
        return new RuntimeEndpoints(
                Optional.ofNullable(flags.endpoint()).flatMap(RuntimeEndpoints::socket),
                Optional.ofNullable(flags.imageEndpoint()).flatMap(RuntimeEndpoints::socket));
    }

    /** An invalid file must not stop a node. */
    static CredentialProviders credentialProviders(RuntimeFlags flags) {
        try {
            return CredentialProviders.read(flags.credentialProviderConfig(), flags.credentialProviderBinDir());
        } catch (IllegalArgumentException invalid) {
            LOG.atError().addKeyValue("reason", invalid.getMessage()).log("ignoring the image credential providers");
            return CredentialProviders.NONE;
        }
    }
}
