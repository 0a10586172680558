package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.PodState;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.meter.ProxyMeters;
import io.kvorum.kubelet.server.metrics.ComponentMetrics;
import io.kvorum.kubelet.server.metrics.ProxyMetricsListener;
import io.kvorum.model.IpFamily;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.StartupProblem;
import io.kvorum.network.ActualEndpoints;
import io.kvorum.network.AddressRequests;
import io.kvorum.network.BridgeNetwork;
import io.kvorum.network.LocalPods;
import io.kvorum.network.PodForwarding;
import io.kvorum.network.PodForwarding.Masquerading;
import io.kvorum.network.dns.ClusterDns;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.dns.DnsScope;
import io.kvorum.network.kernel.NetworkEvents;
import io.kvorum.network.overlay.DrillRules;
import io.kvorum.network.overlay.FlannelSettings;
import io.kvorum.network.overlay.NodeOverlay;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.network.policy.NetworkPolicies;
import io.kvorum.network.proxy.DnsRedirect;
import io.kvorum.network.proxy.ProxyConfig;
import io.kvorum.network.proxy.ServiceProxy;
import io.kvorum.network.proxy.TrafficGate;
import io.kvorum.network.standby.Standby;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * The kubelet's component that sets up the pod network: forwarding, the bridge, the overlay, cluster DNS, the service proxy and network
 * policies. One owner starts and closes it; any thread may read it or wait for it.
 */
final class PodNetworking implements AutoCloseable {

    private final KubeletConfig config;
    private final ObjectApi api;
    private final KubernetesClient proxyClient;
    private final Informer<Node> nodes;
    private final Optional<NetworkPolicies> policies;
    private final LocalPods localPods;
    private final PodBridge bridge;
    private final List<PodForwarding> forwardings = new ArrayList<>();
    private final List<NodeOverlay> overlays = new ArrayList<>();
    private final AddressRequests addressRequests;
    private final ProxyMeters proxyMeters;
    private final TrafficGate gate;
    private final DnsScope dnsScope;
    private final ServiceProxy proxy;
    private final NetworkChecks checks;
    private final Standby standby;
    private final StartupSequence startup;
    private final CountDownLatch configured = new CountDownLatch(1);
    private final CountDownLatch running = new CountDownLatch(1);
    private final ShutdownStack parts = new ShutdownStack();

    /** @param proxyClient authenticates as the service proxy */
    PodNetworking(KubeletContext context, KubernetesClient proxyClient, NodeRegistration registration) {
        this.config = context.config();
        this.api = context.api();
        this.localPods = new LocalPods(config.families());
        this.proxyClient = proxyClient;
        this.addressRequests = new AddressRequests(config.paths().run().resolve("pod-addresses"), localPods);
        Informers informers = context.proxyInformers();
        this.nodes = informers.of(Node.class);
        this.policies = config.network().enforcesPolicies() ? Optional.of(createPolicies(context)) : Optional.empty();
        this.bridge = parts.started("pod bridge", new PodBridge(context, createOverlays(informers), addressRequests));
        this.dnsScope = new DnsScope(
                informers, config.network().hasBuiltInDns(), config.network().clusterDnsAddresses());
        this.proxyMeters = new ProxyMeters(localPods.family(), context.clock());
        this.gate = parts.started(
                "traffic gate", new TrafficGate(informers, api.client(), context.nodeName(), localPods.family()));
        this.proxy = parts.started(
                "service proxy",
                new ServiceProxy(
                        new ServiceProxy.Sources(informers, localPods, gate),
                        config.families().stream().map(this::proxyConfig).toList(),
                        context.events(),
                        proxyMeters,
                        context.clock()));
        ClusterDns dns = parts.started(
                "cluster DNS",
                new ClusterDns(
                        informers,
                        new ActualEndpoints(context.nodeName(), localPods),
                        proxyClient,
                        dnsConfig(),
                        context.clock()));

        this.standby = createStandby(context, dns);
        NetworkEvents events = parts.started("network events", new NetworkEvents("network-events", () -> {
            overlays.forEach(NodeOverlay::verify);
            bridge.verify();
            dns.verify();
        }));
        this.checks = parts.started(
                "network checks",
                new NetworkChecks(context, new NetworkChecks.Parts(localPods, bridge, dnsScope, dns, proxy)));
        this.startup = new StartupSequence("pod-network-startup")
                .then(this::detectBoot)
                .then(this::removeDisabledPolicies)
                .then(() -> forwardings.forEach(PodForwarding::start))
                .then(this::restorePodCidr)
                .await(registration::awaitKnown)
                .until(this::configurePodCidr)
                .list(informers)
                .then(this::startOverlays)
                .then(events::start)
                .then(() -> startDns(dns))
                .then(standby::takeOver)
                .then(proxy::start)
                .then(() -> policies.ifPresent(NetworkPolicies::start))
                .then(running::countDown)
                .then(checks::start)
                .then(this::serveProxyMetrics);
    }

    private Standby createStandby(KubeletContext context, ClusterDns dns) {
        var created = new Standby(new Standby.Config(
                config.paths().run(),
                context.runtime()
                        .launcher()
                        .map(launcher -> List.of(launcher.toString(), "node-standby"))
                        .orElse(List.of()),
                config.families(),
                config.listener().port()));
        created.add(state -> {
            proxy.apiRoutes().save(state);
            if (dnsScope.runsServer()) {
                dns.save(state);
            }
        });
        dns.onChange(created::changed); // This includes every change of the API's routes.
        localPods.onChange(created::changed);
        return created;
    }

    private NetworkPolicies createPolicies(KubeletContext context) {
        List<String> clusterCidrs = hasOwnNetwork() ? config.network().clusterCidrs() : List.of();
        return parts.started(
                "network policies",
                new NetworkPolicies(
                        context.proxyInformers(),
                        proxyClient,
                        context.nodeName(),
                        localPods,
                        clusterCidrs,
                        context.events()));
    }

    /** Creates the forwarding and the overlay of each IP family. */
    private List<OverlayConfig> createOverlays(Informers informers) {
        List<OverlayConfig> configs = new ArrayList<>();
        for (IpFamily family : config.families()) {
            Optional<FlannelSettings> flannel = config.network().overlay();
            Optional<OverlayConfig> overlay = flannel.map(each -> overlayConfig(each, family));
            Masquerading masquerading = flannel.map(each -> family == IpFamily.IPV4 || each.masqueradesIpv6()
                            ? Masquerading.HERE
                            : Masquerading.NOWHERE)
                    .orElse(Masquerading.ELSEWHERE);
            var forwarding = new PodForwarding(
                    clusterCidr(family),
                    masquerading,
                    overlay.map(OverlayConfig::guardRules).orElse("")
                            + NetworkChecks.probeRules(config, family)
                            + DrillRules.script(config.isDrill()));
            forwardings.add(parts.started("pod forwarding", forwarding));
            overlay.ifPresent(each -> {
                configs.add(each);
                overlays.add(parts.started("overlay", new NodeOverlay(informers, api, each, forwarding)));
            });
        }
        return configs;
    }

    private void startOverlays() {
        overlays.forEach(NodeOverlay::start);
        if (hasOwnNetwork()) {
            bridge.start();
        }
        for (IpFamily family : IpFamily.allOf(config.network().clusterCidrs())) {
            if (family.first(config.identity().addresses()).isEmpty()) {
                parts.started(
                        "address report",
                        StartupProblem.report(
                                "node-address",
                                family.toString(),
                                "--cluster-cidr has this IP family, but neither --node-ip nor the host had such an address"));
            }
        }
    }

    /** Call it before the kubelet listens. */
    void startTrafficGate() {
        gate.start(config.listener().port(), localPods::isReported);
    }

    boolean isTrafficGateClosed() {
        return gate.isClosed();
    }

    void start() {
        startup.start();
    }

    /** Blocks until pods can get an address. After a reboot, this needs no API server. */
    void awaitConfigured() throws InterruptedException {
        configured.await();
    }

    /** Blocks until all parts of the network have started. A node that has registered before needs no quorum for this. */
    void awaitRunning() throws InterruptedException {
        running.await();
    }

    /** Empty if network policies are not enforced. */
    Optional<NetworkPolicies> policies() {
        return policies;
    }

    Standby standby() {
        return standby;
    }

    /** Returns true if the node is being drained, and the traffic of this deleted pod can move to another node. */
    boolean hasTrafficToMove(Pod pod) {
        return PodState.isDeleting(pod)
                && nodes.find(ObjectKey.ofCluster(config.identity().name()))
                        .filter(node -> Boolean.TRUE.equals(node.getSpec().getUnschedulable()))
                        .isPresent()
                && proxy.hasAlternativeTo(pod);
    }

    /** Returns when the other nodes have had the time to stop sending new connections to this node's pods. */
    void moveTrafficAway() throws InterruptedException {
        if (proxy.answeringNodes().containsValue(true)) {
            gate.divert(config.listener().port(), config.identity().address());
            Thread.sleep(TrafficGate.MOVE_TIME);
        }
    }

    NetworkChecks checks() {
        return checks;
    }

    LocalPods localPods() {
        return localPods;
    }

    AddressRequests addressRequests() {
        return addressRequests;
    }

    /** Returns true once this process has loaded the service proxy's rules. */
    boolean isProxyServing() {
        return proxy.isServing();
    }

    List<Node> nodes() {
        return nodes.all();
    }

    SortedMap<String, Boolean> answeringNodes() {
        return proxy.answeringNodes();
    }

    /** Returns true if new pods use the built-in DNS server. */
    boolean hasBuiltInDns() {
        return dnsScope.isBuiltIn();
    }

    private void startDns(ClusterDns dns) throws InterruptedException {
        if (dnsScope.runsServer()) {
            dns.start(standby.isRunning());
        }
    }

    private void detectBoot() {
        if (!BridgeNetwork.exists() && !ServiceProxy.hasRules(localPods.family())) {
            localPods.markStartedWithoutPods();
        }
    }

    private void removeDisabledPolicies() {
        if (policies.isEmpty()) {
            config.families().forEach(NetworkPolicies::removeRules);
        }
    }

    /** Lets static pods start without a server. */
    private void restorePodCidr() {
        if (!hasOwnNetwork() || bridge.restore()) {
            configured.countDown();
        }
    }

    /** Returns false while the Node has no pod CIDR. */
    private boolean configurePodCidr() {
        boolean isDone = !hasOwnNetwork()
                || api.find(Node.class, ObjectKey.ofCluster(config.identity().name()))
                        .map(bridge::configure)
                        .orElse(false);
        if (isDone) {
            configured.countDown();
        }
        return isDone;
    }

    /** Serves the metrics of the built-in service proxy. If that proxy is disabled, leaves the port free for another proxy. */
    private void serveProxyMetrics() {
        Optional<InetSocketAddress> address = config.monitoring().proxyAddress();
        if (address.isPresent() && config.network().leadsServices()) {
            var component = new ComponentMetrics(config.identity().productVersion(), proxyClient);
            parts.started("proxy metrics", new ProxyMetricsListener(address.get(), proxyMeters, component))
                    .start();
        }
    }

    /**
     * Returns true if the node uses the built-in pod network. Otherwise the administrator installs a CNI plugin, and containerd uses
     * other directories.
     */
    private boolean hasOwnNetwork() {
        return config.network().overlay().isPresent();
    }

    private OverlayConfig overlayConfig(FlannelSettings flannel, IpFamily family) {
        String publicAddress = family.first(config.identity().externalAddresses())
                .filter(_ -> flannel.usesExternalAddresses())
                .orElse(nodeAddress(family));
        return new OverlayConfig(
                config.identity().name(),
                nodeAddress(family),
                publicAddress,
                clusterCidr(family),
                flannel.backend(),
                config.paths().wireGuardKey());
    }

    private String nodeAddress(IpFamily family) {
        return family.first(config.identity().addresses())
                .orElse(config.identity().address());
    }

    private String clusterCidr(IpFamily family) {
        return family.first(config.network().clusterCidrs()).orElseThrow();
    }

    private DnsConfig dnsConfig() {
        KubeletConfig.Network network = config.network();
        return new DnsConfig(
                network.clusterDnsAddresses(),
                config.families(),
                network.clusterDomain(),
                Stream.concat(network.clusterCidrs().stream(), network.serviceCidrs().stream())
                        .toList(),
                config::dnsResolvConf,
                !config.isDrill());
    }

    private ProxyConfig proxyConfig(IpFamily family) {
        return new ProxyConfig(
                config.identity().name(),
                nodeAddress(family),
                config.identity().externalAddresses(),
                clusterCidr(family),
                family.first(config.network().serviceCidrs()).orElse(clusterCidr(family)),
                config.network()
                                .overlay()
                                .filter(flannel -> flannel.backend() == OverlayConfig.Backend.WIREGUARD)
                                .isPresent()
                        ? config.network().controlPlane().withWireGuard()
                        : config.network().controlPlane(),
                () -> dnsScope.runsServer()
                        ? Optional.of(new DnsRedirect(
                                dnsScope.serviceAddresses(), DnsConfig.localAddress(family), DnsConfig.LOCAL_PORT))
                        : Optional.empty(),
                config.network().leadsServices(),
                config.network().proxy());
    }

    @Override
    public void close() {
        startup.close();
        parts.close();
    }
}
