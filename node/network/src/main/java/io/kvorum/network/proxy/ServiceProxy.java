package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.LoadBalancerPorts;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.IpFamily;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.BudgetWarnings;
import io.kvorum.network.LocalPods;
import io.kvorum.network.NftTables;
import io.kvorum.network.PendingChanges;
import io.kvorum.network.kernel.NetworkDevice;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The equivalent of kube-proxy: syncs this node's nftables with the cluster's Services, on a background thread. Create it before the
 * informers start, and start it afterwards. Closing leaves the rules, so that connections keep working while the process restarts.
 */
public final class ServiceProxy implements AutoCloseable {

    private static final String ZONE = "topology.kubernetes.io/zone";
    /** Changes come in bursts, which are batched into one transaction. */
    private static final Duration GATHER = Duration.ofMillis(10);

    /** The pause after a sync, as a multiple of its duration, so that a large cluster handles more changes at a time. */
    private static final int PAUSE_FACTOR = 5;

    /** Keeps a slow sync from delaying the failover of a small site. */
    private static final Duration MAX_PAUSE_PER_SLICE = Duration.ofNanos(300_000);

    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    private static final String BY_NODE = "proxy-node";
    static final String BY_ADDRESS = "proxy-address";
    private static final int MAX_EVENTS_PER_SYNC = 20;

    private static final Duration RETRY = Duration.ofSeconds(2);

    /**
     * The failure of the last sync.
     *
     * @param hasOlderRules true if the kernel still has rules of this or an earlier process
     */
    public record RuleFailure(String reason, boolean hasOlderRules) {}

    /** The state of the cluster and of this node, from which the rules are computed. */
    public record Sources(Informers informers, LocalPods localPods, TrafficGate gate) {}

    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private final Informer<Node> nodes;
    private final ProxyConfig config;
    private final List<FamilyProxy> families;
    private final ProxyHealth health;
    private final BudgetWarnings warnings;
    private final EventRecorder events;
    private final ResolvedEndpoints endpoints;
    private final Map<ObjectKey, String> reportedRejections = new HashMap<>();

    private final PendingChanges changes = new PendingChanges();

    private final NodeProber nodeProber;
    private final SyncListener listener;
    private final PendingTriggerTimes triggerTimes;
    private final BackgroundTask task;
    private volatile Optional<RuleFailure> ruleFailure = Optional.empty();

    /** @param configs one for each IP family, the primary one first */
    public ServiceProxy(
            Sources sources,
            List<ProxyConfig> configs,
            EventRecorder events,
            SyncListener listener,
            InstantSource clock) {
        this.config = configs.getFirst();
        Informers informers = sources.informers();
        this.listener = listener;
        this.events = events;
        this.endpoints = new ResolvedEndpoints(config.controlPlane().endpoints(), changes::signal);
        this.triggerTimes = new PendingTriggerTimes(clock.instant());
        this.warnings = new BudgetWarnings(
                events,
                "the Service is not proxied: the Services of its namespace need more than %d rules (ports times endpoints)"
                        .formatted(ServiceTable.MAX_RULES_PER_NAMESPACE));
        this.services = informers.of(Service.class).onChange((before, after) -> changes.signal());
        this.slices = informers.of(EndpointSlice.class).onChange((before, after) -> {
            triggerTimes.changed(before, after);
            changes.signal();
        });
        this.nodes = informers.of(Node.class).onChange((before, after) -> {
            if ((isOwn(after) && !zone(before).equals(zone(after)))
                    || (!guarded(before).equals(guarded(after)) && (isExposed(before) || isExposed(after)))
                    || (isOwn(after) && !BalancerScope.of(before).equals(BalancerScope.of(after)))
                    || (!EndpointNodes.kubelet(before).equals(EndpointNodes.kubelet(after))
                            && (hasEndpoints(before) || hasEndpoints(after)))) {
                changes.signal();
            }
        });
        slices.addIndex(BY_NODE, slice -> orNone(() -> EndpointNodes.references(slice)));
        nodes.addIndex(BY_ADDRESS, NodeClaims::addresses);
        services.addIndex(BY_ADDRESS, service -> orNone(() -> ServiceTable.outsideAddresses(service)));
        sources.localPods().onChange(changes::signal);
        this.health = new ProxyHealth(clock);
        this.nodeProber = new NodeProber(changes::signal, nodes, sources.gate());
        var cluster = new FamilyProxy.Cluster(nodes, slices, nodeProber, endpoints);
        this.families = configs.stream()
                .map(each -> new FamilyProxy(each, cluster, sources.localPods()))
                .toList();
        this.task = BackgroundTask.named("service-proxy")
                .continuously()
                .backoff(RETRY, RETRY)
                .expecting(EnvironmentFailed.class, UncheckedIOException.class)
                .neededForPods()
                .build(this::syncOnChange);
    }

    /** An exception in an index would stop the shared informer. The sync or the informer's listener logs the same exception. */
    private static List<String> orNone(Supplier<List<String>> references) {
        try {
            return references.get();
        } catch (RuntimeException _) {
            return List.of();
        }
    }

    /** Returns the values of a Node that decide which listeners and endpoints belong to it. */
    private static List<Object> guarded(@Nullable Node node) {
        return node == null
                ? List.of()
                : List.of(
                        NodeClaims.addresses(node),
                        LoadBalancerPorts.of(node),
                        NodeClaims.isServer(node),
                        ListenerGuard.replicatesVolumes(node));
    }

    private boolean isExposed(@Nullable Node node) {
        return isOwn(node)
                || hasEndpoints(node)
                || NodeClaims.addresses(node).stream()
                        .anyMatch(address ->
                                !services.byIndex(BY_ADDRESS, address).isEmpty());
    }

    private boolean hasEndpoints(@Nullable Node node) {
        return EndpointNodes.references(node).stream()
                .anyMatch(reference -> !slices.byIndex(BY_NODE, reference).isEmpty());
    }

    private boolean isOwn(@Nullable Node node) {
        return node != null && node.getMetadata().getName().equals(config.nodeName());
    }

    /** Returns the zone of a Node. Only this node's zone is needed; the zones of other nodes are in the EndpointSlices. */
    static Optional<String> zone(@Nullable Node node) {
        return Optional.ofNullable(node)
                .flatMap(each -> Optional.ofNullable(each.getMetadata().getLabels()))
                .map(labels -> labels.get(ZONE));
    }

    /** Returns true if the kernel has Service rules, which last until the host reboots. */
    public static boolean hasRules(IpFamily family) {
        return !NftTables.isGone(family, NftScript.TABLE);
    }

    public void start() {
        if (config.leadsServices()) {
            config.options().healthAddress().ifPresent(health::open);
        }
        endpoints.start();
        task.start();
    }

    private void syncOnChange() throws InterruptedException {
        boolean isDue = changes.await(task, NetworkDevice.CHECK_INTERVAL);
        for (FamilyProxy family : families) {
            isDue |= family.detectRemoval();
        }
        if (isDue) {
            changes.gather(GATHER);
            Duration pause = sync();
            changes.applied();
            Thread.sleep(pause);
        }
    }

    /** Syncs the rules once and returns the pause before the next sync. */
    private Duration sync() {
        long startNanos = System.nanoTime();
        try {
            List<Instant> triggers = triggerTimes.all();
            List<EndpointSlice> allSlices = config.leadsServices() ? slices.all() : List.of();
            List<Service> allServices = config.leadsServices() ? services.all() : List.of();
            apply(allServices, allSlices);
            triggerTimes.removeOldest(triggers.size());
            Duration duration = Duration.ofNanos(System.nanoTime() - startNanos);
            listener.synced(duration, triggers);
            health.synced();
            ruleFailure = Optional.empty();
            return Collections.min(List.of(
                    duration.multipliedBy(PAUSE_FACTOR),
                    MAX_PAUSE_PER_SLICE.multipliedBy(allSlices.size()),
                    MAX_PAUSE));
        } catch (RuntimeException failure) {

            listener.failed(Duration.ofNanos(System.nanoTime() - startNanos));
            health.failed();
            if (config.leadsServices()) {
                ruleFailure = Optional.of(new RuleFailure(
                        String.valueOf(failure.getMessage()).lines().findFirst().orElse(""),
                        isServing() || hasRules(config.family())));
            }
            throw failure;
        }
    }

    private void apply(List<Service> allServices, List<EndpointSlice> allSlices) {
        List<Service> overBudget = new ArrayList<>();
        SortedMap<ObjectKey, String> rejections = new TreeMap<>();
        SortedMap<String, InetSocketAddress> probedNodes = new TreeMap<>();
        for (FamilyProxy family : families) {
            FamilyProxy.Update update = family.sync(allServices, allSlices, task);
            overBudget.addAll(update.overBudget());
            rejections.putAll(update.rejections());
            probedNodes.putAll(update.probedNodes());
        }
        warnings.report(overBudget);
        report(rejections);
        nodeProber.setNodes(probedNodes);
    }

    private void report(SortedMap<ObjectKey, String> rejections) {
        reportedRejections.entrySet().retainAll(rejections.entrySet());
        rejections.entrySet().stream()
                .filter(rejection -> !reportedRejections.containsKey(rejection.getKey()))
                .limit(MAX_EVENTS_PER_SYNC)
                .forEach(rejection -> {
                    reportedRejections.put(rejection.getKey(), rejection.getValue());
                    services.find(rejection.getKey())
                            .ifPresent(service -> events.warning(service, "PortNotProxied", rejection.getValue()));
                });
    }

    /** Returns true if rules that this process loaded are in the kernel. A failed update leaves the previous rules. */
    public boolean isServing() {
        return families.getFirst().isServing();
    }

    public ApiRoutes apiRoutes() {
        return ApiRoutes.of(
                config.controlPlane(),
                services.find(ServiceTable.API_SERVERS).filter(_ -> config.leadsServices()),
                slices.find(ServiceTable.API_SERVERS),
                address -> nodes.byIndex(BY_ADDRESS, address));
    }

    /** Returns true if the pod is an endpoint of a Service that has a ready endpoint on another node. */
    public boolean hasAlternativeTo(Pod pod) {
        Map<Optional<ObjectKey>, List<Endpoint>> byService =
                slices.inNamespace(pod.getMetadata().getNamespace()).stream()
                        .collect(Collectors.groupingBy(
                                ServiceTable::service,
                                Collectors.flatMapping(
                                        slice -> Stream.ofNullable(slice.getEndpoints())
                                                .flatMap(List::stream),
                                        Collectors.toList())));
        return byService.values().stream()
                .filter(all -> all.stream()
                        .anyMatch(each -> each.getTargetRef() != null
                                && pod.getMetadata()
                                        .getUid()
                                        .equals(each.getTargetRef().getUid())))
                .flatMap(List::stream)
                .anyMatch(each -> FailFast.isReady(each) && !config.nodeName().equals(each.getNodeName()));
    }

    public Optional<RuleFailure> ruleFailure() {
        return ruleFailure;
    }

    /** The reachability of each other node that hosts Service endpoints. */
    public SortedMap<String, Boolean> answeringNodes() {
        SortedSet<String> silent = nodeProber.unreachable();
        SortedMap<String, Boolean> answering = new TreeMap<>();
        nodeProber.nodes().forEach(node -> answering.put(node, !silent.contains(node)));
        return answering;
    }

    @Override
    public void close() {
        task.close();
        endpoints.close();
        families.forEach(FamilyProxy::close);
        health.close();
        nodeProber.close();
    }
}
