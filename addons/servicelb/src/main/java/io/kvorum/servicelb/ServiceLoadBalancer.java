package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.LoadBalancerIngressBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.AgentAddresses;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ServiceLB controller: writes node addresses into the status of LoadBalancer Services. One instance per leader term, created before
 * the informers start. Reads Services, nodes, EndpointSlices and pods; writes the status of Services and {@link PortReservations}.
 */
public final class ServiceLoadBalancer implements AutoCloseable {
    /** The name for {@code --disable}. */
    public static final String NAME = "servicelb";

    private static final Logger LOG = LoggerFactory.getLogger(ServiceLoadBalancer.class);
    private static final Duration RETRY_REJECTED = Duration.ofSeconds(2);

    /** The only work queue key, because one Service's ports affect all others. */
    private static final ObjectKey ALL = ObjectKey.ofCluster("services");

    /**
     * The pause between assignments, per node. An assignment visits every node, so a larger cluster combines more changes into one
     * assignment.
     */
    private static final Duration PAUSE_PER_NODE = Duration.ofMillis(1);

    private static final String INDEX = "servicelb";
    private static final String USES_PORTS = "uses-ports";
    private static final Duration UNTIL_LISTED = Duration.ofMillis(100);

    private static final ObjectKey OLD_PODS = ObjectKey.ofCluster("pods-of-k3s");

    private final ObjectApi api;
    private final LoadBalancerSettings offer;
    private final PortReservations reservations;
    private final ForeignAddresses foreign;
    private final Informer<Service> services;
    private final Informer<Node> nodes;
    private final Informer<EndpointSlice> slices;
    private final Informer<Pod> pods;
    private final EventRecorder events;
    private final ControlLoop loop;
    private final InstantSource clock;
    /** The last warning for each Service without an address. Used only by the control loop's thread. */
    private final Map<ObjectKey, String> told = new HashMap<>();
    /** The last assignment of each Service. Used only by the control loop's thread. */
    private final Map<ObjectKey, Given> given = new HashMap<>();

    /** The ports of the last assignment. A status does not show them, so a changed Service could otherwise take those of a newer one. */
    private Set<HostPorts.Taken> held = Set.of();

    /** The objects whose last update the API server rejected. Used only by the control loop's thread. */
    private Set<ObjectKey> rejected = Set.of();

    private long pauseEndNanos = System.nanoTime();

    /** @param revision the revision of the Service that has these addresses */
    private record Given(List<String> addresses, long revision) {}

    /** @param host the leading server, for events */
    public ServiceLoadBalancer(
            KubernetesClient client,
            Informers informers,
            LoadBalancerSettings offer,
            String host,
            InstantSource clock) {
        this.api = new ObjectApi(client);
        this.offer = offer;
        this.clock = clock;
        this.reservations = new PortReservations(api);
        this.foreign = new ForeignAddresses(api);
        this.events = new EventRecorder(api, "service-lb-controller", host, clock);
        this.loop = new ControlLoop(NAME, 1, this::reconcile);
        this.services = informers.of(Service.class);
        this.nodes = informers.of(Node.class);
        this.slices = informers.of(EndpointSlice.class);
        this.pods = informers.of(Pod.class);
        services.addIndex(INDEX, service -> usesPorts(service) ? List.of(USES_PORTS) : List.of());
        pods.addIndex(INDEX, pod -> HostPorts.areIn(pod) ? List.of(USES_PORTS) : List.of());
        slices.addIndex(
                INDEX,
                slice -> PortAssignment.serviceOf(slice).map(ObjectKey::toString).stream()
                        .toList());
        services.onChange((before, after) -> changed(usesPorts(before) || usesPorts(after)));
        nodes.onChange(
                (before, after) -> changed(before == null || after == null || !PortAssignment.areAlike(before, after)));
        slices.onChange((before, after) -> changed(isOfLocalService(before) || isOfLocalService(after)));
        pods.onChange((before, after) -> changed(!hostPorts(before).equals(hostPorts(after))));
    }

    private static boolean usesPorts(@Nullable Service service) {
        return service != null && (isConcerned(service) || HostPorts.areUsedBy(service));
    }

    private boolean isOfLocalService(@Nullable EndpointSlice slice) {
        return Optional.ofNullable(slice)
                .flatMap(PortAssignment::serviceOf)
                .flatMap(services::find)
                .filter(PortAssignment::isLocal)
                .isPresent();
    }

    private static List<HostPorts.Taken> hostPorts(@Nullable Pod pod) {
        return pod != null && HostPorts.areIn(pod) ? HostPorts.of(List.of(pod)) : List.of();
    }

    public void start() {
        loop.start();
        loop.enqueue(OLD_PODS);
        loop.enqueue(ALL);
    }

    private void changed(boolean matters) {
        if (matters) {
            loop.enqueue(ALL);
        }
    }

    private static boolean isConcerned(Service service) {
        return PortAssignment.isBalanced(service)
                || !PortAssignment.addresses(service).isEmpty();
    }

    private Result reconcile(ObjectKey key) {
        if (key.equals(OLD_PODS)) {
            removePodsOfK3s();
            return Result.done();
        }
        if (!Stream.of(services, nodes, slices, pods).allMatch(Informer::isListed)) {
            // with an unsynced cache, every Service would lose its addresses at each leader change
            return Result.again(UNTIL_LISTED);
        }
        Duration pause = Duration.ofNanos(pauseEndNanos - System.nanoTime());
        if (pause.isPositive()) {
            return Result.again(pause);
        }
        assign();
        return rejected.isEmpty() ? Result.done() : Result.again(RETRY_REJECTED);
    }

    private void assign() {
        List<Service> withPorts = services.byIndex(INDEX, USES_PORTS);
        List<Service> concerned =
                withPorts.stream().filter(ServiceLoadBalancer::isConcerned).toList();
        if (offer.hasExternalCloud()) {
            concerned = foreign.without(concerned);
        }
        Set<ObjectKey> keys = concerned.stream().map(ObjectKey::of).collect(Collectors.toSet());
        told.keySet().retainAll(keys);
        given.keySet().retainAll(keys);
        List<Node> allNodes = nodes.all();
        pauseEndNanos = System.nanoTime() + PAUSE_PER_NODE.toNanos() * allNodes.size();
        List<EndpointSlice> ofLocal = concerned.stream()
                .filter(PortAssignment::isLocal)
                .flatMap(service -> slices.byIndex(INDEX, ObjectKey.of(service).toString()).stream())
                .toList();
        var assignment = new PortAssignment(allNodes, ofLocal, concerned, offer);
        if (!concerned.isEmpty()) {
            PortReservations.withoutReserved(HostPorts.of(pods.byIndex(INDEX, USES_PORTS)), allNodes)
                    .forEach(assignment::take);
            PortReservations.withoutReserved(HostPorts.ofNodes(allNodes), allNodes)
                    .forEach(assignment::take);
            PortReservations.withoutReserved(HostPorts.ofServices(withPorts, allNodes), allNodes)
                    .forEach(assignment::take);
            stillRequested(concerned).forEach(assignment::take);
        }
        Map<Service, PortAssignment.Outcome> outcomes = assignment.serve(concerned);
        changed(!assignment.assigned().containsAll(held)); // Released ports are free for the next assignment.
        held = assignment.assigned();
        Set<ObjectKey> failed = new HashSet<>();
        // a node that is down keeps its reservations, or the pods of a DaemonSet would take the ports meanwhile
        allNodes.stream()
                .filter(NodeState::isReady)
                .forEach(node -> update(node, () -> reservations.write(node, assignment.servedAt(node)), failed));
        outcomes.forEach((service, outcome) -> update(service, () -> write(service, outcome), failed));
        concerned.stream()
                .filter(service -> !PortAssignment.isBalanced(service) && PortAssignment.isOurs(service))
                .forEach(service -> update(service, () -> write(service, PortAssignment.Outcome.NONE), failed));
        rejected = failed;
    }

    private Stream<HostPorts.Taken> stillRequested(List<Service> concerned) {
        Map<String, Set<NodePort>> requested = concerned.stream()
                .filter(PortAssignment::isBalanced)
                .collect(Collectors.toMap(HostPorts::holder, service -> Set.copyOf(NodePort.allOf(service))));
        return held.stream()
                .filter(port -> requested.getOrDefault(port.holder(), Set.of()).contains(port.port()));
    }

    /** Keeps an object that cannot be updated, for example because its annotations are at the size limit, from affecting the others. */
    private void update(HasMetadata object, Runnable write, Set<ObjectKey> failed) {
        try {
            write.run();
        } catch (KubernetesClientException failure) {
            if (failure.getCode() < 400 || failure.getCode() > 500 || failure.getCode() == 429) {
                throw failure; // The API server is unavailable for all objects.
            }
            ObjectKey key = ObjectKey.of(object);
            failed.add(key);
            (rejected.contains(key) ? LOG.atDebug() : LOG.atWarn())
                    .addKeyValue("kind", object.getKind())
                    .addKeyValue("key", key)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to update an object for ServiceLB; retrying");
        }
    }

    private void write(Service service, PortAssignment.Outcome outcome) {
        Given last = given.get(ObjectKey.of(service));
        if (last != null && revision(service) < last.revision()) {
            // The cache lacks the last write, and perhaps another controller's. Their events start the next assignment.
            return;
        }
        List<String> before = PortAssignment.addresses(service);
        if (before.equals(outcome.addresses()) && AgentAddresses.of(service).equals(outcome.ofAgents())) {
            tell(service, outcome);
            return;
        }
        if (isOverruled(service, before, outcome)) {
            String message = "another load balancer assigned %s; start the servers with --disable servicelb"
                    .formatted(String.join(", ", before));
            tell(service, new PortAssignment.Outcome(before, Optional.of(message)));
            return;
        }
        List<LoadBalancerIngress> ingress = outcome.addresses().stream()
                .map(address -> new LoadBalancerIngressBuilder()
                        .withIp(address)
                        .withIpMode("VIP")
                        .build())
                .toList();
        api.changeStatus(
                        Service.class,
                        ObjectKey.of(service),
                        live -> new ServiceBuilder(live)
                                .editOrNewStatus()
                                .withConditions(
                                        AgentAddresses.conditionsWith(live, outcome.ofAgents(), clock.instant()))
                                .withNewLoadBalancer()
                                .withIngress(ingress)
                                .endLoadBalancer()
                                .endStatus()
                                .build())
                .ifPresent(after -> given.put(ObjectKey.of(service), new Given(outcome.addresses(), revision(after))));
        events.normal(
                service,
                "UpdatedIngressIP",
                "LoadBalancer Ingress IP addresses updated: " + String.join(", ", outcome.addresses()));
        tell(service, outcome);
    }

    /**
     * Returns true if another controller, such as MetalLB, overwrote the same addresses. Two controllers would correct each other
     * forever.
     */
    private boolean isOverruled(Service service, List<String> before, PortAssignment.Outcome outcome) {
        Given last = given.get(ObjectKey.of(service));
        return !before.isEmpty()
                && !before.equals(outcome.addresses())
                && last != null
                && last.addresses().equals(outcome.addresses())
                && last.revision() < revision(service)
                && nodes.all().stream()
                        .flatMap(node -> NodeClaims.addresses(node).stream())
                        .noneMatch(before::contains);
    }

    private static long revision(Service service) {
        return Long.parseLong(service.getMetadata().getResourceVersion());
    }

    /** Reports a problem once, not at every reconciliation. */
    private void tell(Service service, PortAssignment.Outcome outcome) {
        String why = outcome.obstacle().orElse("");
        if (!why.equals(told.put(ObjectKey.of(service), why)) && !why.isEmpty()) {
            events.warning(service, "SyncLoadBalancerFailed", why);
        }
    }

    /**
     * Removes K3s's ServiceLB pods, which hold node ports and remain after a migration from K3s. With {@code --servicelb-namespace}, K3s
     * creates them outside kube-system, where the label alone does not identify them.
     */
    private void removePodsOfK3s() {
        api.client().apps().daemonSets().inAnyNamespace().list().getItems().stream()
                .filter(set -> HostPorts.isOfK3s(set.getSpec().getTemplate().getMetadata()))
                .filter(set ->
                        HostPorts.isOfSystem(set) || set.getMetadata().getName().startsWith("svclb-"))
                .forEach(set -> api.delete(set, ObjectApi.Dependents.BACKGROUND));
    }

    @Override
    public void close() {
        loop.close();
        events.close();
    }
}
