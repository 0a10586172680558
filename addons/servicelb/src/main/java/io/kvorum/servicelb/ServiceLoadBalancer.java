package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.LoadBalancerIngressBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ServiceLB controller: writes node addresses into the status of LoadBalancer Services. One instance per leader term, created before
 * the informers start. Reads Services, nodes, EndpointSlices and pods; writes the status of Services and {@link PortReservations}.
 */
public final class ServiceLoadBalancer implements AutoCloseable {
    /** The name for {@code --disable}. */
    public static final String NAME = "servicelb";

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
    private final Informer<Service> services;
    private final Informer<Node> nodes;
    private final Informer<EndpointSlice> slices;
    private final Informer<Pod> pods;
    private final EventRecorder events;
    private final ControlLoop loop;
    /** The last warning for each Service without an address. Used only by the control loop's thread. */
    private final Map<ObjectKey, String> told = new HashMap<>();
    /** The last assignment of each Service. Used only by the control loop's thread. */
    private final Map<ObjectKey, Given> given = new HashMap<>();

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
        this.reservations = new PortReservations(api);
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
        return Result.done();
    }

    private void assign() {
        List<Service> withPorts = services.byIndex(INDEX, USES_PORTS);
        List<Service> concerned =
                withPorts.stream().filter(ServiceLoadBalancer::isConcerned).toList();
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
            HostPorts.ofNodes(allNodes).forEach(assignment::take);
            HostPorts.ofServices(withPorts, allNodes).forEach(assignment::take);
        }
        Map<Service, PortAssignment.Outcome> outcomes = assignment.serve(concerned);
        // a node that is down keeps its reservations, or the pods of a DaemonSet would take the ports meanwhile
        allNodes.stream()
                .filter(NodeState::isReady)
                .forEach(node -> reservations.write(node, assignment.servedAt(node)));
        outcomes.forEach(this::write);
        concerned.stream()
                .filter(service -> !PortAssignment.isBalanced(service) && PortAssignment.isOurs(service))
                .forEach(service -> write(service, PortAssignment.Outcome.NONE));
    }

    private void write(Service service, PortAssignment.Outcome outcome) {
        Given last = given.get(ObjectKey.of(service));
        if (last != null && revision(service) < last.revision()) {
            // The cache lacks the last write, and perhaps another controller's. Their events start the next assignment.
            return;
        }
        List<String> before = PortAssignment.addresses(service);
        if (before.equals(outcome.addresses())) {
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
                && last != null
                && last.addresses().equals(outcome.addresses())
                && last.revision() < revision(service)
                && nodes.all().stream()
                        .map(Node::getStatus)
                        .filter(Objects::nonNull)
                        .flatMap(status -> status.getAddresses().stream())
                        .noneMatch(address -> before.contains(address.getAddress()));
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

    /** Removes K3s's ServiceLB pods, which hold node ports and remain after a migration from K3s. */
    private void removePodsOfK3s() {
        api.client().apps().daemonSets().inAnyNamespace().list().getItems().stream()
                .filter(set -> HostPorts.isOfK3s(set.getSpec().getTemplate().getMetadata()))
                .forEach(set -> api.delete(set, ObjectApi.Dependents.BACKGROUND));
    }

    @Override
    public void close() {
        loop.close();
        events.close();
    }
}
