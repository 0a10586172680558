package io.kvorum.kubelet.lab;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.NodeRuntime;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.kubelet.containerd.NodePrograms;
import io.kvorum.kubelet.containerd.RuntimeEndpoints;
import io.kvorum.kubelet.containerd.RuntimeNetwork;
import io.kvorum.kubelet.image.CredentialProviders;
import io.kvorum.kubelet.registry.Registries;
import io.kvorum.kubelet.registry.RegistryHosts;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.overlay.FlannelSettings;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.network.proxy.ControlPlaneAccess;
import io.kvorum.network.proxy.ProxyOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

/** Runs a kubelet on a lab host. The arguments are the host's address, a key file and the API server's URL. */
public final class LabKubelet {
    private LabKubelet() {}

    static KubeletConfig config(String address, Path keys) throws Exception {
        var certificate = new KubeletConfig.CertificateState(Instant.now().plus(Duration.ofDays(1)), 0);
        return new KubeletConfig(
                new KubeletConfig.Identity(
                        "h1",
                        List.of(address),
                        List.of(),
                        "v1.36.0+k3s1",
                        "",
                        false,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        List.of(),
                        List.of("control-plane"),
                        List.of()),
                NodePaths.under(Path.of("/var/lib/rancher/k3s")),
                new KubeletConfig.Network(
                        List.of("10.43.0.10"),
                        "cluster.local",
                        List.of("10.42.0.0/16"),
                        List.of("10.43.0.0/16"),
                        () -> Path.of("/etc/resolv.conf"),
                        () -> Path.of("/etc/resolv.conf"),
                        Optional.of(new FlannelSettings(OverlayConfig.Backend.VXLAN, false, false)),
                        true,
                        true,
                        ControlPlaneAccess.NONE,
                        true,
                        ProxyOptions.NONE),
                new KubeletConfig.Images("registry.local/pause:1", Duration.ofMinutes(2)),
                KubeletConfig.Limits.usual(),
                new KubeletConfig.Listener(address, address, 10250, 10248, LabKeys.keys(keys), LabKeys.trust(keys)),
                new KubeletConfig.Monitoring(Optional.empty(), () -> certificate, () -> certificate, List.of()),
                false);
    }

    public static void main(String[] arguments) throws Exception {
        String address = arguments[0];
        KubernetesClient client = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder(Config.empty())
                        .withMasterUrl(arguments[2])
                        .withOnlyHttpWatches(true)
                        .build())
                .build();
        KubeletConfig config = config(address, Path.of(arguments[1]));
        TaskRegistry tasks = TaskRegistry.install();
        NodeRuntime runtime = NodeRuntime.start(new NodeRuntime.Plan(
                config.paths(),
                // The lab links the CNI plugins into this directory if they are not installed.
                new NodePrograms(Path.of("/usr/local/lib"), NodePrograms.Bundled.AS_FALLBACK),
                Optional.empty(),
                RuntimeNetwork.DEFAULT,
                config.images().pauseImage(),
                ContainerDefaults.USUAL,
                new RegistryHosts(Registries.NONE),
                CredentialProviders.NONE,
                Path.of("/nonexistent"),
                RuntimeEndpoints.EMBEDDED));
        Kubelet agent = new Kubelet(config, client, client, runtime, tasks, InstantSource.system());
        agent.start();
        CountDownLatch stopping = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            agent.close();
            runtime.close();
            stopping.countDown();
        }));
        stopping.await();
    }
}
