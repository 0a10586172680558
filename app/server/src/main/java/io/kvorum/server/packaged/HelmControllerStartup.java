package io.kvorum.server.packaged;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.controlplane.ClusterNetwork;
import io.kvorum.helmcontroller.HelmChartController;
import io.kvorum.helmcontroller.HelmSettings;
import io.kvorum.model.ShutdownStack;
import io.kvorum.server.config.ServerConfig;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Starts the Helm controller unless it is disabled. */
public record HelmControllerStartup(ServerConfig config) {
    private static final List<String> PROXIES = List.of("HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy");

    /** Returns the Helm controller's CustomResourceDefinitions in YAML. */
    public List<String> definitions() {
        return isWanted() ? List.of(HelmChartController.definitions()) : List.of();
    }

    void lead(ShutdownStack tasks, KubernetesClient client, Informers informers, InstantSource clock) {
        if (isWanted()) {
            var leader = new TrustedPlacement.Leader(config.node().name(), config.runsAgent());
            tasks.started(
                            HelmChartController.NAME,
                            new HelmChartController(client, informers, settings(), leader, clock))
                    .start();
        }
    }

    private boolean isWanted() {
        return !config.disabled().contains(HelmChartController.NAME);
    }

    private HelmSettings settings() {
        ServerConfig.HelmJobs jobs = config.helmJobs();
        String image = jobs.image() != null
                ? jobs.image()
                : jobs.registry() != null ? jobs.registry() + "/" + HelmSettings.IMAGE : HelmSettings.IMAGE;
        return new HelmSettings(image, config.listener().port(), jobs.resources(), proxies(System.getenv()));
    }

    /** Returns this server's proxy variables. Requests to the cluster itself bypass the proxy. */
    private Map<String, String> proxies(Map<String, String> environment) {
        Map<String, String> proxies = new TreeMap<>();
        PROXIES.stream().filter(environment::containsKey).forEach(name -> proxies.put(name, environment.get(name)));
        if (!proxies.isEmpty()) {
            ClusterNetwork network = config.network();
            String others = environment.getOrDefault("NO_PROXY", environment.getOrDefault("no_proxy", ""));
            proxies.put(
                    "NO_PROXY",
                    String.join(",", others, ".svc," + network.clusterDomain(), String.join(",", network.allCidrs())));
        }
        return proxies;
    }
}
