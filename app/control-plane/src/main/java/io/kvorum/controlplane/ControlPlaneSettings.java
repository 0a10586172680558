package io.kvorum.controlplane;

import io.kvorum.model.TlsRules;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What the control plane of one server needs to know.
 *
 * @param folder that holds its certificates, keys and store: {@code <data-dir>/server}
 * @param nodeName of the machine that it runs on
 * @param peer where other members of the store reach this one
 * @param advertised where others reach the API
 * @param failOver how soon pods of a dead node run elsewhere
 */
public record ControlPlaneSettings(
        Path folder,
        String nodeName,
        InetSocketAddress peer,
        InetSocketAddress advertised,
        ClusterNetwork network,
        FailOverProfile failOver,
        Arguments arguments) {
    /** Where other members of the store come in, unless a test says otherwise. */
    public static final int PEER_PORT = 2380;

    /** Upstream's own settings, by their names without dashes. */
    public record Arguments(Map<String, String> apiServer, Map<String, String> etcd, Map<String, String> controllers) {
        public static final Arguments NONE = new Arguments(Map.of(), Map.of(), Map.of());

        public Arguments {
            apiServer = Map.copyOf(apiServer);
            etcd = Map.copyOf(etcd);
            controllers = Map.copyOf(controllers);
        }
    }

    Path storeFolder() {
        return folder.resolve("db/etcd");
    }

    /** What the port of the API speaks. */
    public TlsRules apiTls() {
        return ApiSettings.tls(arguments.apiServer());
    }

    EtcdArguments etcd() {
        return new EtcdArguments(arguments.etcd());
    }

    /** What {@code --etcd-arg=quota-backend-bytes} says of a datastore that is no etcd; empty for no limit. */
    public OptionalLong quotaBytes() {
        OptionalLong quota = etcd().quotaBytes();
        return quota.orElse(0) > 0 ? quota : OptionalLong.empty();
    }

    /**
     * For a server that has no embedded etcd yet: the day it gets one is no time to find out.
     *
     * @throws io.kvorum.model.OperatorError when one of etcd's settings makes no sense
     */
    public void refuseUnfitEtcdArguments() {
        var _ = etcd().engine(storeFolder());
        var _ = etcd().snapshotEntries();
        var _ = etcd().tls();
    }
}
