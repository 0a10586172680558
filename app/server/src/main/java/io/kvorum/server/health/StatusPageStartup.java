package io.kvorum.server.health;

import io.kvorum.http.LocalCall;
import io.kvorum.model.UrlHost;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.monitor.HealthHistory;
import io.kvorum.status.web.Sampler;
import io.kvorum.status.web.StatusPage;
import io.kvorum.supervisor.ServerComponent;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;

/** Creates the status page. */
final class StatusPageStartup {
    private static final List<String> ALL_ADDRESSES = List.of("", "0.0.0.0", "::");

    private StatusPageStartup() {}

    static List<ServerComponent> create(ServerContext context, Supplier<ClusterStatus> status, HealthHistory history) {
        ReloadableKeyManager keys =
                context.certificates().live(context.certificates().supervisor());
        var sources = new StatusPage.Sources(
                context.api(),
                LocalCall.to(context.api(), () -> keys.identity().chain()),
                status,
                history,
                new Sampler(() -> context.store().store().status(), context.metrics(), context.clock()));
        return List.of(new StatusPage(url(context.config()), sources, context.clock()));
    }

    /**
     * Returns the URL of this server's status page. Does not use the advertised address or the virtual IP, which may lead to another
     * server.
     */
    private static URI url(ServerConfig config) {
        String bound = config.listener().bindAddress();
        String host = ALL_ADDRESSES.contains(bound) ? config.node().address() : bound;
        return URI.create(
                "https://" + UrlHost.of(host) + ":" + config.listener().port());
    }
}
