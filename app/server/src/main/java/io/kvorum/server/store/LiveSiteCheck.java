package io.kvorum.server.store;

import io.kvorum.membership.TrustedCluster;
import io.kvorum.model.OperatorError;
import io.kvorum.model.UrlHost;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Keeps a reinstalled first server from creating a second cluster beside its site. Stateless. */
public final class LiveSiteCheck {
    /** Each first start with a virtual IP waits this long. The holder is on the same network segment. */
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

    private LiveSiteCheck() {}

    /**
     * Call it before any file of a new cluster is written.
     *
     * @throws OperatorError if a server responds at one of the addresses
     */
    public static void rejectSecondCluster(List<String> virtualAddresses, int port) {
        for (String address : virtualAddresses) {
            URI server = URI.create("https://" + UrlHost.of(address) + ":" + port);
            if (TrustedCluster.caIfServing(server, CONNECT_LIMIT).isPresent()) {
                throw new OperatorError(
                        ("a cluster already serves the virtual IP %s, so this server does not create another one. To join that cluster,"
                                        + " replace --cluster-init with: --server %s --token TOKEN, where TOKEN is in server/token on a"
                                        + " running server. For a separate cluster, choose another --virtual-ip")
                                .formatted(address, server));
            }
        }
    }
}
