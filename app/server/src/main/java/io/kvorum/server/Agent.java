package io.kvorum.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.TlsMaterial;
import io.kvorum.controlplane.DataDirectoryLock;
import io.kvorum.drbd.NodeVolumes;
import io.kvorum.http.BindFailed;
import io.kvorum.http.client.ServerClient;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.NodeRuntime;
import io.kvorum.kubelet.PreviousPods;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.containerd.RuntimeNetwork;
import io.kvorum.membership.ServerListWatcher;
import io.kvorum.membership.node.ClusterSettings;
import io.kvorum.membership.node.ForeignServer;
import io.kvorum.membership.node.JoinRejected;
import io.kvorum.membership.node.JoiningNode;
import io.kvorum.membership.node.NodeBootstrap;
import io.kvorum.membership.node.NodeCertificateRenewal;
import io.kvorum.membership.node.NodeCredentials;
import io.kvorum.membership.node.RangeCorrection;
import io.kvorum.membership.node.RevocationWatch;
import io.kvorum.membership.node.ServerCaDiscovery;
import io.kvorum.model.OperatorError;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.Trust;
import io.kvorum.server.config.AgentConfig;
import io.kvorum.server.health.AgentChecks;
import io.kvorum.server.health.BootCheck;
import io.kvorum.server.health.CrashCheck;
import io.kvorum.server.health.NodeChecks;
import io.kvorum.server.health.ProblemPublisher;
import io.kvorum.server.host.DataDisks;
import io.kvorum.server.host.HostRecord;
import io.kvorum.server.host.NodeInstance;
import io.kvorum.server.host.ServerPorts;
import io.kvorum.server.node.AgentKubeconfigs;
import io.kvorum.server.node.ControlPlaneAddresses;
import io.kvorum.server.node.KubeletStartup;
import io.kvorum.server.node.NodeShutdown;
import io.kvorum.server.node.RegistryMirrorStartup;
import io.kvorum.server.node.ResolvConfFiles;
import io.kvorum.server.node.RuntimeStartup;
import io.kvorum.server.site.NodeContext;
import io.kvorum.server.site.NodeRollouts;
import io.kvorum.serverconnection.balancer.BalancerConfig;
import io.kvorum.serverconnection.balancer.LoadBalancer;
import io.kvorum.serverconnection.balancer.PingCheck;
import io.kvorum.serverconnection.balancer.ServerAddress;
import io.kvorum.serverconnection.tunnel.ServerTunnels;
import io.kvorum.volumes.RemoteArbiter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node without a control plane, and the composition root of {@code agent}. The code lists the components in startup order;
 * {@link #close} stops them in reverse. Started and stopped by one thread.
 */
public final class Agent implements RunningNode {
    private static final Logger LOG = LoggerFactory.getLogger(Agent.class);
    private static final Duration CHECK_DEADLINE = Duration.ofSeconds(1);
    private static final Duration RUNNING_LIMIT = Duration.ofMinutes(2);
    private static final Duration RANGE_INTERVAL = Duration.ofSeconds(30);
    private static final Duration FOREIGN_SERVER_INTERVAL = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Replaced when the cluster's IP families become known. */
    private AgentConfig config;

    private final TaskRegistry taskRegistry;
    private final BootCheck boot;
    private final InstantSource clock = InstantSource.system();
    private final long begun = System.nanoTime();
    private final CountDownLatch asked;
    private final ShutdownStack parts = new ShutdownStack();

    private Agent(AgentConfig config, TaskRegistry taskRegistry, CountDownLatch asked) {
        this.config = config;
        this.taskRegistry = taskRegistry;
        this.asked = asked;
        this.boot = BootCheck.ofNode(config.dataDir());
    }

    /**
     * Starts all components. Returns when the node runs pods, or after a timeout if no server responds; the node then keeps retrying.
     *
     * @param asked opens when the node must stop, which also cancels waiting for servers
     *
     * @throws OperatorError if startup fails; nothing is left running
     */
    public static Agent start(
            AgentConfig config, TaskRegistry taskRegistry, CountDownLatch asked, NodeContext context) {
        var agent = new Agent(config, taskRegistry, asked);
        try {
            agent.startParts(context);
            return agent;
        } catch (BindFailed | JoinRejected | UncheckedIOException e) {
            agent.close();
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        } catch (InterruptedException e) {
            agent.close();
            Thread.currentThread().interrupt();
            throw new OperatorError("interrupted while starting", e);
        } catch (RuntimeException e) {
            agent.close();
            throw e;
        }
    }

    private void startParts(NodeContext context) throws InterruptedException {
        parts.started("data directory lock", DataDirectoryLock.take(config.dataDir()));
        AgentConfig configured = config;
        Optional<ClusterSettings> last = NodeBootstrap.lastSettings(config.joiningNode());
        last.ifPresent(known -> config = config.forCluster(known.clusterCidrs()));
        if (last.isEmpty()) {
            ServerPorts.rejectForeign(config.node().address());
        }
        var host = new HostRecord(config.dataDir(), config.node().address());
        host.rejectKnownCopy(config.node().name());
        RuntimeNetwork lastNetwork = last.map(RuntimeStartup::network).orElse(RuntimeNetwork.DEFAULT);
        NodeRuntime begun = parts.started(
                "container runtime", KubeletStartup.startRuntime(config.dataDir(), config.node(), lastNetwork));
        ServerToken token = token();
        var discovery =
                new ServerCaDiscovery(config.joiningNode(), NodeHistory.ofAgent(config.dataDir()), token, asked);
        List<X509Certificate> authorities = discovery.find(() -> {
            config = configured;
            PreviousPods.remove(begun, NodePaths.under(config.dataDir()));
        });
        JoiningNode node = config.joiningNode();
        logProgress("retrieved the cluster CA");

        @Nullable LoadBalancer balancer = config.isBalanced() ? balancer(node, authorities) : null;
        URI servers = balancer == null
                ? config.server()
                : URI.create("https://127.0.0.1:" + balancer.address().getPort());
        var enrolment = new NodeBootstrap(node, token, authorities, servers, clock, asked);
        NodeCredentials credentials = enrolment.credentials();
        ClusterSettings settings = enrolment.settings(credentials);
        config = config.forCluster(settings.clusterCidrs());
        if (!config.joiningNode().equals(node)) {
            enrolment = new NodeBootstrap(config.joiningNode(), token, authorities, servers, clock, asked);
            credentials = enrolment.credentials();
        }
        RuntimeNetwork network = RuntimeStartup.network(settings);
        NodeRuntime runtime = network.equals(lastNetwork)
                ? begun
                : parts.started("container runtime with the cluster's pod network", begun.restartedIn(network));
        AgentKubeconfigs.write(config.agentDirectory(), servers);
        logProgress("loaded the node's certificates and the cluster's settings");

        var supervisor =
                new ServerClient(servers, Trust.forServers(credentials.serverAuthorities(), credentials.kubelet()));
        new RevocationWatch(config.joiningNode(), supervisor).rejectRevoked();
        KubeletStartup.Clients clients = clients(servers, credentials, balancer);
        NodeInstance instance =
                parts.started("node instance", new NodeInstance(host, node.name(), clients.node(), context.restart()));
        instance.confirm(this::rejectStopped);
        Kubelet agent = parts.started(
                "kubelet", KubeletStartup.start(setup(credentials, settings), clients, runtime, taskRegistry, clock));
        agent.onOwnNode(instance::nodeChanged);
        agent.copyImagesAs(credentials.serverAuthorities(), credentials.kubelet());
        parts.started(
                "node shutdown", new NodeShutdown(agent, startVolumes(agent, clients.node(), servers, credentials)));
        parts.started(
                "volume backups",
                BackupStartup.onNode(agent, credentials.serverAuthorities(), credentials.kubelet(), null));
        if (settings.sharesImages()) {
            new RegistryMirrorStartup(
                            setup(credentials, settings).listener(),
                            credentials.kubelet(),
                            credentials.serverAuthorities(),
                            agent)
                    .start(parts, runtime);
        }
        NodeMonitor monitor = reportProblems(agent, clients.node(), supervisor);
        watchMembership(monitor, supervisor, authorities, context);
        correctRanges(monitor, RangeCorrection.of(settings, supervisor, context.restart()));
        followServers(
                clients.proxy(),
                balancer,
                settings.isTunnelled() ? parts.started("tunnels", tunnels(credentials)) : null);
        parts.started("certificate renewal", new NodeCertificateRenewal(enrolment, credentials))
                .start();
        awaitReady(agent);
        new NodeRollouts(context, node.name(), config.dataDir(), monitor, parts).startOnAgent(agent, supervisor);
    }

    private KubeletStartup.Clients clients(URI servers, NodeCredentials credentials, @Nullable LoadBalancer balancer) {
        Runnable onTimeout = balancer == null ? () -> {} : balancer::closeSilentConnections;
        return new KubeletStartup.Clients(
                parts.started(
                        "kubelet client", client("kubelet", servers, credentials, credentials.kubelet(), onTimeout)),
                parts.started(
                        "service proxy client",
                        client("kube-proxy", servers, credentials, credentials.kubeProxy(), onTimeout)));
    }

    private void rejectStopped() {
        if (asked.getCount() == 0) {
            throw new OperatorError("received a stop request during startup");
        }
    }

    private NodeVolumes startVolumes(
            Kubelet kubelet, KubernetesClient client, URI servers, NodeCredentials credentials) {
        var arbiter = new RemoteArbiter(
                new ServerClient(servers, Trust.forServers(credentials.serverAuthorities(), credentials.kubelet())));
        return parts.started("volume copies", VolumeStartup.onNode(kubelet, client, arbiter));
    }

    private NodeMonitor reportProblems(Kubelet kubelet, KubernetesClient client, ServerClient servers) {
        NodeMonitor monitor = parts.started("node checks", NodeChecks.ofHost(config.dataDir(), config.node()));
        DataDisks.addTo(monitor, List.of());
        boot.follow(kubelet::hasStartingPods);
        boot.addTo(monitor);
        monitor.watch(parts.started("crash check", CrashCheck.ofNode(config.dataDir()))::problems);
        KubeletStartup.addChecks(monitor, kubelet, config.dataDir(), config.node());
        AgentChecks.addTo(monitor, taskRegistry, servers, clock);
        parts.started(
                        "problem publisher",
                        new ProblemPublisher(
                                monitor::problems,
                                () -> kubelet.findNode(config.node().name()),
                                new ObjectApi(client)))
                .start();
        return monitor;
    }

    /** Only logs, because an agent without a server cannot publish a problem. */
    private void watchMembership(
            NodeMonitor monitor, ServerClient servers, List<X509Certificate> authorities, NodeContext context) {
        var foreign = new ForeignServer(config.joiningNode(), token());
        monitor.measure(NodeMonitor.Schedule.every(FOREIGN_SERVER_INTERVAL), () -> {
            foreign.check(servers, authorities, context.restart());
            new RevocationWatch(config.joiningNode(), servers).check(context.restart());
            return List.of();
        });
    }

    private static void correctRanges(NodeMonitor monitor, RangeCorrection correction) {
        monitor.measure(NodeMonitor.Schedule.every(RANGE_INTERVAL).after(RANGE_INTERVAL), () -> {
            correction.check(monitor.problems());
            return List.of();
        });
    }

    private void followServers(
            KubernetesClient client, @Nullable LoadBalancer balancer, @Nullable ServerTunnels tunnels) {
        if (tunnels != null) {
            tunnels.servers(List.of(ServerAddress.of(config.server())));
        }
        parts.started("server list", new ServerListWatcher(client, list -> {
                    if (balancer != null) {
                        balancer.servers(list);
                    }
                    if (tunnels != null) {
                        tunnels.servers(list);
                    }
                }))
                .start();
    }

    private void awaitReady(Kubelet agent) throws InterruptedException {
        long end = System.nanoTime() + RUNNING_LIMIT.toNanos();
        while (asked.getCount() > 0 && System.nanoTime() < end) {
            if (agent.awaitRunningPods(POLL_INTERVAL)) {
                logProgress("the node is ready");
                return;
            }
        }
        LOG.atWarn().addKeyValue("waited", RUNNING_LIMIT).log("the kubelet is not ready to run new pods yet");
    }

    private ServerToken token() {
        try {
            return ServerToken.parse(config.token().text());
        } catch (PkiException e) {
            throw new OperatorError(String.valueOf(e.getMessage()), e);
        }
    }

    private LoadBalancer balancer(JoiningNode node, List<X509Certificate> authorities) {
        var check = new PingCheck(Trust.forServers(authorities, null), CHECK_DEADLINE);
        var listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), config.balancerPort());
        LoadBalancer balancer = parts.started(
                "load balancer",
                new LoadBalancer(
                        BalancerConfig.usual(
                                listen, node.serverList(), config.server().toString(), node.name()),
                        check));
        balancer.start();
        return balancer;
    }

    private ServerTunnels tunnels(NodeCredentials credentials) {
        return new ServerTunnels(
                Trust.clientContext(new ClusterCaTrustManager(credentials.serverAuthorities()), credentials.kubelet()),
                KubeletStartup.kubelet(config.node()),
                new SecureRandom());
    }

    private static KubernetesClient client(
            String program,
            URI servers,
            NodeCredentials credentials,
            ReloadableKeyManager identity,
            Runnable onTimeout) {
        return Clients.overTls(
                program,
                servers,
                TlsMaterial.certificate(new ClusterCaTrustManager(credentials.serverAuthorities()), identity),
                onTimeout);
    }

    private KubeletStartup.NodeSetup setup(NodeCredentials credentials, ClusterSettings settings) {
        return new KubeletStartup.NodeSetup(
                false,
                config.dataDir(),
                config.node(),
                KubeletStartup.network(
                                ResolvConfFiles.of(config.node().resolvConf(), config.agentDirectory()),
                                settings.clusterDns(),
                                settings.clusterDomain(),
                                settings.clusterCidrs(),
                                settings.serviceCidrs(),
                                KubeletStartup.flannel(
                                        settings.flannelBackend(),
                                        settings.masqueradesIpv6(),
                                        settings.usesExternalAddresses()))
                        .with(settings.enforcesPolicies(), settings.leadsServices(), ControlPlaneAddresses.of(config))
                        .withBuiltInDns(settings.hasBuiltInDns()),
                settings.hasCloudController(),
                KubeletStartup.listener(
                        config.node(), credentials.kubeletServing(), Trust.in(credentials.clientAuthorities())),
                new KubeletStartup.Keys(credentials.kubelet(), credentials.kubeletServing()),
                List.of(),
                settings.isDrill());
    }

    private void logProgress(String what) {
        LOG.atInfo()
                .addKeyValue("afterMillis", (System.nanoTime() - begun) / 1_000_000)
                .log(what);
    }

    @Override
    public void awaitStop(CountDownLatch stopRequest) throws InterruptedException {
        stopRequest.await();
    }

    @Override
    public void close() {
        parts.close();
    }
}
