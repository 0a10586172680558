package io.kvorum.controlplane;

import io.kvorum.model.IpNetwork;
import io.kvorum.model.TlsRules;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Settings of one server's control plane.
 *
 * @param directory the directory for certificates, keys and the datastore: {@code <data-dir>/server}
 * @param nodeName the name of the node that it runs on
 * @param peer the address at which other etcd members reach this one
 * @param advertised the address at which clients reach the API server
 * @param isVirtualAddress tells whether an address is the virtual IP or in its pool
 */
public record ControlPlaneSettings(
        Path directory,
        String nodeName,
        InetSocketAddress peer,
        InetSocketAddress advertised,
        ClusterNetwork network,
        Predicate<IpNetwork> isVirtualAddress,
        FailoverProfile failOver,
        Arguments arguments) {
    /** The etcd peer port. Only tests use another one. */
    public static final int PEER_PORT = 2380;

    /**
     * Arguments of the upstream components, by name without dashes.
     *
     * @param hasCloudLoadBalancers true if an external cloud controller manager alone removes the finalizers of LoadBalancer Services
     */
    public record Arguments(
            Map<String, String> apiServer,
            Map<String, String> etcd,
            Map<String, String> controllers,
            Map<String, String> scheduler,
            boolean hasCloudLoadBalancers) {
        public static final Arguments NONE = new Arguments(Map.of(), Map.of(), Map.of());

        public Arguments {
            apiServer = Map.copyOf(apiServer);
            etcd = Map.copyOf(etcd);
            controllers = Map.copyOf(controllers);
            scheduler = Map.copyOf(scheduler);
        }

        public Arguments(Map<String, String> apiServer, Map<String, String> etcd, Map<String, String> controllers) {
            this(apiServer, etcd, controllers, Map.of(), false);
        }
    }

    /** A pod or Service network that contains this server's own address overlaps the site's network, so other hosts may be in it too. */
    boolean isClusterAddress(IpNetwork address) {
        IpNetwork own = IpNetwork.of(peer.getAddress());
        return isVirtualAddress.test(address)
                || network.allCidrs().stream()
                        .map(IpNetwork::parse)
                        .anyMatch(range -> range.contains(address) && !range.contains(own));
    }

    String advertisedAddress() {
        return IpNetwork.of(advertised.getAddress()).addressText();
    }

    Path storeDirectory() {
        return directory.resolve("db/etcd");
    }

    /** Returns the TLS rules of the API port. */
    public TlsRules apiTls() {
        return ApiSettings.tls(arguments.apiServer());
    }

    EtcdArguments etcd() {
        return new EtcdArguments(arguments.etcd());
    }

    /** Returns {@code --etcd-arg=quota-backend-bytes} for a datastore other than etcd; empty for no limit. */
    public OptionalLong quotaBytes() {
        OptionalLong quota = etcd().quotaBytes();
        return quota.orElse(0) > 0 ? quota : OptionalLong.empty();
    }

    /**
     * Validates the etcd arguments of a server that has no embedded etcd yet, so that they cannot fail a later migration.
     *
     * @throws io.kvorum.model.OperatorError if an argument is invalid
     */
    public void rejectUnfitEtcdArguments() {
        var _ = etcd().engine(storeDirectory());
        var _ = etcd().snapshotEntries();
        var _ = etcd().tls();
    }

    /** @throws io.kvorum.model.OperatorError if an argument of etcd or the controller manager would stop the server */
    public void rejectInvalidComponentArguments() {
        rejectUnfitEtcdArguments();
        ControllerArguments.rejectInvalid(arguments.controllers(), network.clusterCidrs());
    }
}
