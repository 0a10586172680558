package io.kvorum.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.apiserver.handle.LocalPodStatuses;
import io.kvorum.drbd.NodeVolumes;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.NodeRuntime;
import io.kvorum.membership.NodeRoles;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.dns.DnsService;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.node.NodeShutdown;
import io.kvorum.server.node.RegistryMirrorStartup;
import io.kvorum.server.node.RuntimeStartup;
import java.nio.file.Path;
import java.time.InstantSource;

/** Starts the components that make a server a node: container runtime, kubelet and registry mirror. Not thread-safe. */
final class ServerNode {
    private final ServerConfig config;
    private final ShutdownStack parts;
    private final TaskRegistry taskRegistry;
    private final InstantSource clock;
    private final NodeRuntime runtime;

    /** Starts the container runtime, in parallel with the server's other components. */
    ServerNode(ServerConfig config, ShutdownStack parts, TaskRegistry taskRegistry, InstantSource clock) {
        this.config = config;
        this.parts = parts;
        this.taskRegistry = taskRegistry;
        this.clock = clock;
        this.runtime = parts.started(
                "container runtime",
                KubeletStartup.startRuntime(config.dataDir(), config.node(), RuntimeStartup.network(config)));
    }

    /** Starts this server's kubelet. A new cluster rejects its first node until the bootstrap objects exist; the kubelet retries. */
    Kubelet startKubelet(ServerCertificates certificates, Serving serving, ReloadableKeyManager identity)
            throws InterruptedException {
        ApiServer api = serving.api();
        Path directory = config.agentDirectory();
        String name = config.node().name();
        var clients = new KubeletStartup.Clients(
                parts.started("kubelet client", Server.client("kubelet", api, identity)),
                parts.started(
                        "service proxy client",
                        Server.client("kube-proxy", api, certificates.live(certificates.kubeProxy(directory)))));
        KubernetesClient supervisor = parts.started(
                "supervisor's client",
                Server.client("k3s-supervisor", api, certificates.live(certificates.supervisor())));
        parts.started(
                "node roles",
                new NodeRoles(
                        supervisor,
                        name,
                        serving.membership().etcdAnnotations(config.node().address()),
                        config.roles().servesApi()));
        if (config.hasBuiltInDns() && config.roles().servesApi()) {
            parts.started(
                            "DNS service",
                            new DnsService(supervisor, config.network().clusterDns()))
                    .start();
        }
        Kubelet kubelet = parts.started(
                "kubelet", KubeletStartup.start(config, certificates, identity, clients, runtime, taskRegistry, clock));
        api.showLocalPods(new LocalPodStatuses(kubelet::actualStatus, kubelet::waitingPods));
        NodeVolumes volumes = parts.started(
                "volume copies",
                VolumeStartup.onNode(kubelet, clients.node(), serving.volumes().arbiterFor(name)));
        parts.started("node shutdown", new NodeShutdown(kubelet, volumes));
        parts.started(
                "volume backups",
                BackupStartup.onNode(
                        kubelet,
                        certificates.serverAuthorities(),
                        identity,
                        serving.backups().backups()));
        kubelet.copyImagesAs(certificates.serverAuthorities(), identity);
        if (config.cluster().sharesImages()) {
            new RegistryMirrorStartup(
                            KubeletStartup.listener(config, certificates),
                            identity,
                            certificates.serverAuthorities(),
                            kubelet)
                    .start(parts, runtime);
        }
        return kubelet;
    }
}
