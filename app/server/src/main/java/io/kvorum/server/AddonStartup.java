package io.kvorum.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.helmcontroller.HelmChartController;
import io.kvorum.manifests.Addons;
import io.kvorum.metrics.MetricsApi;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.packaged.HelmControllerStartup;
import io.kvorum.supervisor.ClusterApi;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.TreeSet;

/** Starts the packaged components that run on every server with an API. */
record AddonStartup(ServerConfig config, ServerCertificates certificates, ShutdownStack parts, InstantSource clock) {
    /** A manifest may wait for the definitions of a chart that is being installed. */
    private static final Duration MANIFEST_GRACE = Duration.ofMinutes(2);

    void serveMetrics(ApiServer api) {
        if (!config.disabled().contains(MetricsApi.NAME)) {
            KubernetesClient client = parts.started(
                    MetricsApi.NAME, Server.client(MetricsApi.NAME, api, certificates.live(certificates.supervisor())));
            api.serveToo(MetricsApi.GROUP, MetricsApi.VERSION, new MetricsApi(client, clock));
        }
    }

    void startManifests(Serving serving, NodeMonitor monitor) {
        Set<String> disabled = new TreeSet<>(config.disabled());
        // a manifest with this name installs a replacement for the Helm controller
        disabled.remove(HelmChartController.NAME);
        var addons = new Addons(
                config.serverDirectory().resolve("manifests"),
                disabled,
                new HelmControllerStartup(config).definitions(),
                new ClusterApi(serving.api(), certificates.supervisor()),
                serving.events(),
                clock);
        parts.started(addons.name(), addons).start();
        monitor.measure(Schedule.every(Duration.ofSeconds(10)).confirmedFor(MANIFEST_GRACE), addons::problems);
    }
}
