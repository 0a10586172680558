package io.kvorum.server;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.pki.ServerToken;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ClusterSettings;
import io.kvorum.supervisor.JoinTokens;
import io.kvorum.supervisor.NameHolders;
import io.kvorum.supervisor.NodeTunnels;
import io.kvorum.supervisor.RestrictedApi;
import io.kvorum.supervisor.Route;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.supervisor.ServingNames;
import io.kvorum.supervisor.Supervisor;
import io.kvorum.supervisor.SupervisorParts;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the supervisor, which receives all requests on the API port and passes API requests on. */
record SupervisorFactory(ServerConfig config, ServerCertificates certificates, InstantSource clock) {
    /**
     * @param password the server token's password
     * @param tunnels null if servers always connect to nodes directly
     * @param parts components that contribute routes
     */
    Supervisor of(
            Supplier<String> password,
            ApiServer api,
            ServingNames names,
            NameHolders holders,
            @Nullable NodeTunnels tunnels,
            List<ServerComponent> parts) {
        List<Route> routes =
                parts.stream().flatMap(part -> part.routes().stream()).toList();
        return new Supervisor(
                new SupervisorParts(
                        config.serverDirectory(),
                        certificates,
                        tokens(password),
                        new ClusterApi(api, certificates.supervisor()),
                        settings(),
                        api::isReady,
                        names,
                        tunnels,
                        api.revokedNodes(),
                        holders),
                routes,
                config.roles().servesApi() ? api : new RestrictedApi(api),
                clock);
    }

    private JoinTokens tokens(Supplier<String> password) {
        String agentToken = config.tokens().agentToken();
        if (agentToken == null) {
            return new JoinTokens(password, password);
        }
        String agentPassword = ServerToken.parse(agentToken).password();
        return new JoinTokens(password, () -> agentPassword);
    }

    private ClusterSettings settings() {
        ClusterNetwork network = config.network();
        return new ClusterSettings(
                network.clusterCidrs(),
                network.serviceCidrs(),
                network.clusterDns(),
                network.clusterDomain(),
                config.cluster().flannelBackend(),
                config.cluster().leadsServices(),
                config.hasBuiltInDns(),
                config.cluster().usesExternalAddresses(),
                config.cluster().critical());
    }
}
