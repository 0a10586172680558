package io.kvorum.server.failover;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.controlplane.FailoverProfile;
import io.kvorum.controlplane.LeaderTask;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.model.ShutdownStack;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.status.StatusService;
import io.kvorum.status.forecast.Forecaster;
import java.time.InstantSource;
import java.util.List;

/** Starts the failover forecast on the leader. */
public record ForecastStartup(
        ServerConfig config, ClusterMembership membership, StatusService status, InstantSource clock)
        implements LeaderTask {
    @Override
    public void begin(ShutdownStack running, KubernetesClient client, Informers informers) {
        Informer<Node> nodes = informers.of(Node.class);
        var forecaster = new Forecaster(
                new ObjectApi(client),
                informers,
                config.failoverRules(informers),
                status.workloads(),
                () -> isFailoverFast(nodes.all()),
                clock);
        running.started("failover forecast", forecaster).start();
    }

    private boolean isFailoverFast(List<Node> nodes) {
        FailoverProfile profile = config.cluster().failOver();
        return profile.reportsOutages(config.controllerArguments())
                && (profile == FailoverProfile.ON || OutageDetector.hasSeveralServers(nodes, membership::servers));
    }
}
