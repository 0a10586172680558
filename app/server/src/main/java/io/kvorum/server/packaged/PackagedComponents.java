package io.kvorum.server.packaged;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.admission.optional.AdmissionArguments;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.controllers.images.ImagePlans;
import io.kvorum.controlplane.ControlPlaneSettings;
import io.kvorum.controlplane.EtcdApiStartup;
import io.kvorum.ingress.TraefikController;
import io.kvorum.localpath.LocalStorage;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.replicatedstorage.ReplicatedStorage;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.host.ServerPorts;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.servicelb.LoadBalancerSettings;
import io.kvorum.servicelb.PortReservations;
import io.kvorum.servicelb.ServiceLoadBalancer;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

/** Starts the packaged components that run on the leader. {@code --disable} turns each off by name. */
public final class PackagedComponents {
    private final ServerConfig config;
    private final InstantSource clock;

    public PackagedComponents(ServerConfig config, InstantSource clock) {
        this.config = config;
        this.clock = clock;
    }

    /** @param tasks closes the components when this server loses leadership */
    public void lead(ShutdownStack tasks, KubernetesClient client, Informers informers) {
        String host = config.node().name();
        ArgumentValues arguments =
                ArgumentValues.ofApiServer(config.controlPlane().arguments().apiServer());
        tasks.started("image plans", new ImagePlans(client, informers, AdmissionArguments.alwaysPullsImages(arguments)))
                .start();
        if (!isWanted(DnsObjects.NAME)) {
            tasks.started(DnsObjects.NAME, DnsObjects.startRemoval(client));
        } else if (!isSkipped(DnsObjects.NAME)) {
            tasks.started(DnsObjects.NAME, DnsObjects.start(client, config, informers.of(Node.class)));
        }
        if (isWanted(LocalStorage.NAME) && (!isSkipped(LocalStorage.NAME) || LocalStorage.isThere(client))) {
            String directory = config.localVolumes().toString();
            tasks.started(LocalStorage.NAME, new LocalStorage(client, informers, directory, host, clock))
                    .start();
        }
        // Existing volumes need the controllers for their failover. Whoever disables local-storage expects no
        // StorageClass.
        var storage = new ReplicatedStorage(
                client, informers, config.failoverRules(informers), host, new SecureRandom(), clock);
        tasks.started(ReplicatedStorage.NAME, storage)
                .start(isWanted(ReplicatedStorage.NAME) && isWanted(LocalStorage.NAME));
        if (isWanted(ServiceLoadBalancer.NAME)) {
            tasks.started(ServiceLoadBalancer.NAME, new ServiceLoadBalancer(client, informers, offer(), host, clock))
                    .start();
        } else {
            tasks.started(ServiceLoadBalancer.NAME, PortReservations.startRelease(client));
        }
        if (isWanted(RuntimeClasses.NAME) && !isSkipped(RuntimeClasses.NAME)) {
            tasks.started(RuntimeClasses.NAME, new RuntimeClasses(client)).start();
        }
        new HelmControllerStartup(config).lead(tasks, client, informers, clock);
        if (!isWanted(TraefikController.NAME)) {
            tasks.started(TraefikController.NAME, TraefikController.startRemoval(client));
        } else if (!isSkipped(TraefikController.NAME) || TraefikController.isInstalled(client)) {
            var leader = new TrustedPlacement.Leader(host, config.runsAgent());
            // An external cloud's load balancer may have the Service, and Traefik must then keep its host ports.
            boolean hasServiceLb =
                    isWanted(ServiceLoadBalancer.NAME) && config.cluster().hasCloudController();
            tasks.started(TraefikController.NAME, new TraefikController(client, informers, hasServiceLb, leader, clock))
                    .start();
        }
    }

    private boolean isWanted(String name) {
        return !config.disabled().contains(name);
    }

    /** Returns true if there is a K3s {@code .skip} file. A skipped component is not installed, but keeps running if it already is. */
    private boolean isSkipped(String name) {
        return Files.exists(
                NodeFile.MANIFESTS.inServer(config.serverDirectory()).resolve(name + ".yaml.skip"));
    }

    private LoadBalancerSettings offer() {
        return new LoadBalancerSettings(
                Set.copyOf(List.of(
                        config.listener().port(),
                        config.listener().localPort(),
                        ServerPorts.SUPERVISOR_PORT,
                        KubeletStartup.KUBELET_PORT,
                        EtcdApiStartup.CLIENT_PORT,
                        ControlPlaneSettings.PEER_PORT)),
                config.listener().servicePool(),
                config.listener().virtualAddresses(),
                !config.cluster().hasCloudController());
    }
}
