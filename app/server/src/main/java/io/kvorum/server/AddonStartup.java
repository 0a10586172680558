package io.kvorum.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.LocalPathConfig;
import io.kvorum.helmcontroller.HelmChartController;
import io.kvorum.localpath.LocalStorage;
import io.kvorum.localpath.StoragePathSetting;
import io.kvorum.manifests.Addons;
import io.kvorum.metrics.MetricsApi;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.health.UnappliedSettings;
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

    /** The time in which a leader creates or updates the packaged objects. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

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
        followSettings(serving.api(), monitor);
    }

    /** Applies the storage path, and reports the settings that cannot be applied. */
    private void followSettings(ApiServer server, NodeMonitor monitor) {
        var api = new ObjectApi(parts.started(
                "settings client",
                Server.client(StoragePathSetting.MANAGER, server, certificates.live(certificates.supervisor()))));
        var settings = new UnappliedSettings(config);
        if (!config.disabled().contains(LocalStorage.NAME)) {
            ControlLoop loop = parts.started(
                    "storage path",
                    new ControlLoop(
                            "storage-path",
                            1,
                            _ -> settings.storagePath().apply(api) ? Result.done() : Result.again(SETTLING)));
            loop.start();
            loop.enqueue(LocalPathConfig.KEY);
        }
        monitor.measure(Schedule.every(Duration.ofMinutes(1)).after(SETTLING), () -> settings.check(api));
    }
}
