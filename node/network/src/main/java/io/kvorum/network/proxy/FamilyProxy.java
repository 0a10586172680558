package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.model.IpFamily;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.ActualEndpoints;
import io.kvorum.network.HostPort;
import io.kvorum.network.KernelSettings;
import io.kvorum.network.LocalPods;
import io.kvorum.network.NftTables;
import io.kvorum.network.kernel.RuleCounter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The service proxy's rules and health checks for one IP family. Used by the proxy's task; any thread may call {@link #isServing}. */
final class FamilyProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FamilyProxy.class);

    /** The state that all families share. */
    record Cluster(
            Informer<Node> nodes, Informer<EndpointSlice> slices, NodeProber prober, ResolvedEndpoints endpoints) {}

    /** The state that one sync applies. */
    record Update(
            List<ServicePortRules> rules,
            List<Service> overBudget,
            FailFast failFast,
            NftTable table,
            BalancerScope scope,
            Set<String> silentAddresses,
            SortedMap<String, InetSocketAddress> probedNodes,
            SortedMap<Integer, HealthCheck> healthChecks,
            SortedMap<ObjectKey, String> rejections) {}

    private final ProxyConfig config;
    private final Cluster cluster;
    private final LocalPods localPods;
    private final HealthChecks healthChecks;
    private final RuleCounter counter;
    private final KernelSettings loopback = KernelSettings.loopback();
    private final ServiceExclusions exclusions = new ServiceExclusions();
    private final ConntrackCleanup flows;
    private final SyncCache<String, ServiceChains> chains = new SyncCache<>();

    private SyncCache<ObjectKey, List<ServicePortRules>> ports = new SyncCache<>();

    /** The values that the cached ports depend on, apart from their Services and EndpointSlices. */
    private List<Object> environment = List.of();

    /** The rules in the kernel; null if unknown. */
    private @Nullable NftTable loaded;

    private volatile boolean isServing;
    private FailFast failFast = FailFast.NONE;
    private BalancerScope scope = BalancerScope.NONE;

    FamilyProxy(ProxyConfig config, Cluster cluster, LocalPods localPods) {
        this.config = config;
        this.cluster = cluster;
        this.flows = new ConntrackCleanup(config);
        this.localPods = localPods.in(config.family());
        this.healthChecks = new HealthChecks(config.nodeAddress());
        this.counter = new RuleCounter(config.family(), NftScript.TABLE);
    }

    /** Returns true if another program has removed rules. The next sync then replaces the whole table. */
    boolean detectRemoval() {
        NftTable expected = loaded;
        if (expected == null
                || !counter.hasFewerThan(() -> NftScript.ruleset(expected).ruleCount())) {
            return false;
        }
        isServing = false;
        loaded = null;
        LOG.atWarn()
                .addKeyValue("family", config.family())
                .log("the Service rules were removed, for example by nft flush ruleset; reloading them");
        return true;
    }

    Update sync(List<Service> services, List<EndpointSlice> slices, BackgroundTask task) {
        Update update = exclusions.translate(services, inFamily(slices), this::translate);
        failFast = update.failFast();
        List<HostPort> hostPorts = localPods.hostPorts();
        if (!isServing || !update.scope().equals(scope)) {
            scope = update.scope();
            flows.rulesWereMissing();
        }
        load(update.table().withChains(HostPortRules.chains(hostPorts, config.controlPlane())));
        // A large Service can need thousands of commands. Each has its own timeout, so their sum is not a hang.
        task.idle(() -> {
            flows.follow(update.rules(), hostPorts, update.silentAddresses());

            return update;
        });
        if (config.options().servesNodePortsOn(config.nodeAddress())) {
            healthChecks.serve(update.healthChecks());
        }
        return update;
    }

    private List<EndpointSlice> inFamily(List<EndpointSlice> slices) {
        return slices.stream()
                .filter(slice -> config.family().toString().equals(slice.getAddressType()))
                .toList();
    }

    private Update translate(List<Service> allServices, List<EndpointSlice> stored) {
        Node own = cluster.nodes().find(ObjectKey.ofCluster(config.nodeName())).orElse(null);
        EndpointNodes endpointNodes =
                new EndpointNodes(config.nodeName(), cluster.nodes().all());
        Set<String> silent = new HashSet<>(cluster.prober().unreachable());
        Set<String> starting = cluster.prober().starting();
        silent.removeAll(starting);
        var usable = new UsableEndpoints(endpointNodes, silent, starting);
        Set<String> stopped = cluster.prober().stopped();
        addEndpoints(usable, allServices, stored, stopped);
        List<EndpointSlice> allSlices = usable.slices();
        List<Object> now = List.of(ServiceProxy.zone(own), silent, starting, stopped, endpointNodes.serversByAddress());
        if (!now.equals(environment)) {
            environment = now;
            ports = new SyncCache<>();
        }
        ServiceTable table = new ServiceTable(config, ServiceProxy.zone(own), usable::isUsable, ports);
        List<Service> overBudget = new ArrayList<>();
        var guard = new ListenerGuard(
                config,
                cluster.slices().find(ServiceTable.API_SERVERS),
                cluster.endpoints().listeners(),
                own,
                address -> cluster.nodes().byIndex(ServiceProxy.BY_ADDRESS, address));
        List<ServicePortRules> rules = guard.filter(allServices, table.rules(allServices, allSlices, overBudget::add));
        FailFast next = silent.isEmpty() && starting.isEmpty()
                ? FailFast.NONE
                : failFast.next(
                        config.nodeName(),
                        allServices,
                        allSlices,
                        endpoint -> usable.isUsable(endpoint) && !isUnreadyHere(endpoint));
        BalancerScope allowed = BalancerScope.of(own);
        return new Update(
                rules,
                overBudget,
                next,
                NftTableBuilder.table(rules, config, allowed, next, localPods.staleAddresses(), chains),
                allowed,
                usable.unreachableAddresses(),
                endpointNodes.others(allSlices),
                guard.filter(table.healthChecks(allServices, rules)),
                guard.rejections());
    }

    private void addEndpoints(
            UsableEndpoints usable, List<Service> allServices, List<EndpointSlice> stored, Set<String> stopped) {
        var actual = new ActualEndpoints(config.nodeName(), localPods);
        Map<Optional<ObjectKey>, List<EndpointSlice>> byService =
                stored.stream().collect(Collectors.groupingBy(ServiceTable::service));
        for (Service service : allServices) {
            ObjectKey key = ObjectKey.of(service);
            List<EndpointSlice> ofService = byService.getOrDefault(Optional.of(key), List.of());
            if (key.equals(ServiceTable.API_SERVERS)) {
                usable.addApiServers(
                        ofService,
                        stopped,
                        config.controlPlane().addresses().stream().findFirst());
            } else {
                usable.add(inFamily(actual.of(service, ofService)));
            }
        }
    }

    /** Without a quorum, the ingress controller still sees such a pod as ready. */
    private boolean isUnreadyHere(Endpoint endpoint) {
        return config.nodeName().equals(endpoint.getNodeName())
                && !FailFast.isReady(endpoint)
                && !Boolean.TRUE.equals(endpoint.getConditions().getServing());
    }

    private void load(NftTable wanted) {
        String script = loaded == null ? NftScript.whole(wanted) : NftScript.change(loaded, wanted);
        if (!script.isEmpty()) {
            loaded = null; // After a failure, the next attempt replaces the whole table.
            counter.ignoring(() -> NftTables.load(config.family(), script));
        }
        loaded = wanted;
        isServing = true;
        if (config.leadsServices() && config.family() == IpFamily.IPV4) {
            loopback.ensure(); // Only after the rules that protect it are loaded.
        }
    }

    boolean isServing() {
        return isServing;
    }

    @Override
    public void close() {
        healthChecks.close();
    }
}
