package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.network.BridgeNetwork;
import io.kvorum.network.LocalPods;
import io.kvorum.network.dns.ClusterDns;
import io.kvorum.network.dns.DnsConfig;
import io.kvorum.network.dns.DnsScope;
import io.kvorum.network.kernel.HostNetwork;
import io.kvorum.network.probe.NetworkProbe;
import io.kvorum.network.probe.ProbeConfig;
import io.kvorum.network.probe.RangeConflicts;
import io.kvorum.network.proxy.ServiceProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The health checks of the pod network. One owner starts and closes it; any thread may read its results. */
final class NetworkChecks implements AutoCloseable {
    private static final Path POD_ADDRESSES = Path.of("/var/lib/cni", BridgeNetwork.RESERVATIONS);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final KubeletConfig config;
    private final Parts parts;
    private final Informer<Service> services;
    private final Optional<NetworkProbe> probe;

    record Parts(LocalPods pods, PodBridge bridge, DnsScope dnsScope, ClusterDns dns, ServiceProxy proxy) {}

    NetworkChecks(KubeletContext context, Parts parts) {
        this.config = context.config();
        this.parts = parts;
        this.services = context.proxyInformers().of(Service.class);
        IpFamily family = parts.pods().family();
        var sources = new NetworkProbe.Sources(
                context.proxyInformers(),
                context.api(),
                parts.pods(),
                () -> dnsAddress(family),
                parts.bridge()::configuredMtuBytes);
        this.probe = apiService(config, family).map(address -> new NetworkProbe(probeConfig(address), sources));
    }

    /** Returns the rules that the probe needs in this family. */
    static String probeRules(KubeletConfig config, IpFamily family) {
        return apiService(config, family).map(NetworkProbe::rules).orElse("");
    }

    /** Returns empty if this family is not probed. */
    private static Optional<String> apiService(KubeletConfig config, IpFamily family) {
        return config.network().serviceCidrs().stream()
                .limit(1)
                .filter(cidr -> family.includes(cidr)
                        && config.network().overlay().isPresent()
                        && family == config.families().getFirst())
                .map(cidr -> IpNetwork.parse(cidr).addressAt(1))
                .findFirst();
    }

    private ProbeConfig probeConfig(String apiService) {
        IpFamily family = IpFamily.of(apiService);
        List<InetSocketAddress> virtualIps = config.monitoring().virtualIps().stream()
                .filter(address -> family.includes(address.getHostString()))
                .toList();
        return new ProbeConfig(
                config.identity().name(),
                config.identity().productVersion(),
                apiService,
                config.network().leadsServices(),
                virtualIps,
                new ProbeConfig.Directories(
                        config.paths().cniPlugins(),
                        POD_ADDRESSES,
                        config.paths().run()));
    }

    /** Without the service proxy, pods send their queries to the server's own address. */
    private Optional<String> dnsAddress(IpFamily family) {
        return family.first(parts.dnsScope().serviceAddresses())
                .map(address -> config.network().leadsServices() ? address : DnsConfig.localAddress(family));
    }

    void start() {
        probe.ifPresent(NetworkProbe::start);
    }

    void addTo(NodeMonitor monitor) {
        List<NodeProblem> untested = List.of(
                new NodeProblem(
                        ProblemKind.NETWORK_NOT_TESTED,
                        "the pod network, Services and cluster DNS are not tested, because the node does not use the built-in pod network"));
        monitor.watch(() -> probe.map(NetworkProbe::problems).orElse(untested));
        monitor.measure(Schedule.every(INTERVAL).confirmedFor(INTERVAL.multipliedBy(2)), this::outdatedRules);
        monitor.measure(
                Schedule.every(INTERVAL.multipliedBy(3)).confirmedFor(Duration.ofMinutes(1)),
                parts.dns()::checkUpstream);
        monitor.watch(() -> parts.dnsScope().isBuiltIn() ? parts.dns().checkConfiguration() : List.of());
        if (config.network().overlay().isPresent()) {
            monitor.measure(Schedule.every(INTERVAL.multipliedBy(3)), this::rangeConflicts);
        }
        if (probe.isPresent()) {
            monitor.measure(Schedule.every(Duration.ofMinutes(5)), this::foreignConfiguration);
        }
    }

    /** Returns the reason why the node is not Ready, if its pods can reach no Service at all. */
    Optional<String> missingRules() {
        return parts.proxy()
                .ruleFailure()
                .filter(failure -> !failure.hasOlderRules())
                .map(_ -> "the Service rules cannot be loaded; run k3s check-config on the node, and read its log");
    }

    private List<NodeProblem> outdatedRules() {
        return parts.proxy().ruleFailure().stream()
                .map(failure -> new NodeProblem(
                        ProblemKind.SERVICE_RULES_OUTDATED, "changes of Services do not apply: " + failure.reason()))
                .toList();
    }

    private List<NodeProblem> rangeConflicts() {
        IpFamily family = parts.pods().family();
        Optional<IpNetwork> serviceCidr =
                family.first(config.network().serviceCidrs()).map(IpNetwork::parse);
        Optional<IpNetwork> apiService = services.find(new ObjectKey("default", "kubernetes"))
                .map(service -> service.getSpec().getClusterIP())
                .flatMap(IpNetwork::address)
                .filter(address -> address.family() == family);
        return family.first(config.network().clusterCidrs())
                .map(pods -> new RangeConflicts(IpNetwork.parse(pods), serviceCidr)
                        .on(
                                HostNetwork.read(),
                                config.identity().addresses(),
                                parts.pods().podCidr(),
                                apiService))
                .orElse(List.of());
    }

    /** containerd uses the first file by name. */
    private List<NodeProblem> foreignConfiguration() throws IOException {
        try (Stream<Path> files = Files.list(config.paths().cniConfig())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(".*\\.(conf|conflist|json)"))
                    .sorted()
                    .limit(1)
                    .filter(name -> !name.equals(BridgeNetwork.CONFIGURATION_FILE))
                    .map(name -> new NodeProblem(
                            ProblemKind.CNI_CONFIGURATION_FOREIGN,
                            "pods use the CNI configuration %s, and only the built-in network is tested"
                                    .formatted(name)))
                    .toList();
        }
    }

    @Override
    public void close() {
        probe.ifPresent(NetworkProbe::close);
    }
}
