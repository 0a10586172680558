package io.kvorum.controllers.endpoints;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointPort;
import io.fabric8.kubernetes.api.model.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.Metadata;
import io.kvorum.controllers.MutationCache;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.SelectorIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Maintains the legacy Endpoints object of each Service that has a selector. Reads Services and pods; writes Endpoints. */
public final class EndpointsController extends KeyedController {
    private static final int MOST = 1000;
    private static final String MANAGED_BY = "endpoints.kubernetes.io/managed-by";

    private record Addresses(List<EndpointAddress> ready, List<EndpointAddress> notReady) {}

    private final ControllerContext context;
    private final boolean allowsLoopback;
    private final Informer<Service> services;

    private final MutationCache<Endpoints> latest;
    private final TriggerTimes triggers = new TriggerTimes();
    /** UIDs of the Endpoints that existed when their Service was deleted, until they are deleted too. */
    private final Map<ObjectKey, String> ofDeletedServices = new ConcurrentHashMap<>();

    public EndpointsController(ControllerContext context, boolean allowsLoopback) {
        super("endpoints", 4);
        this.context = context;
        this.allowsLoopback = allowsLoopback;
        this.services = context.informers().of(Service.class);

        Informer<Endpoints> endpoints = context.informers().of(Endpoints.class);
        this.latest = new MutationCache<>(endpoints);
        SelectorIndex selectors = new SelectorIndex();
        services.onChange((before, after) -> {
            ObjectKey key = ObjectKey.of(newest(before, after));
            selectors.put(key, after == null ? null : ServicePods.selector(after));
            if (after == null) {
                endpoints
                        .find(key)
                        .ifPresent(left ->
                                ofDeletedServices.put(key, left.getMetadata().getUid()));
            }
            enqueue(key);
        });
        ServicePods.follow(context.informers().of(Pod.class), selectors, this::enqueue);
        endpoints.onChange((before, after) -> {
            Endpoints changed = newest(before, after);
            if (after == null || services.find(ObjectKey.of(changed)).isPresent()) {
                enqueue(ObjectKey.of(changed));
            }
        });
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Service> found = services.find(key);
        Optional<Endpoints> present = latest.find(key);
        String deleted = ofDeletedServices.getOrDefault(key, "");
        if (found.isEmpty()) {
            present.filter(orphan -> isOurs(orphan)
                            || deleted.equals(orphan.getMetadata().getUid()))
                    .ifPresent(orphan -> context.api().delete(orphan, ObjectApi.Dependents.BACKGROUND));
        }
        ofDeletedServices.remove(key, deleted);
        if (found.isEmpty()) {
            triggers.forget(key);
            return Result.done();
        }
        Service service = found.get();
        if (!ServicePods.hasSelector(service) || service.getMetadata().getDeletionTimestamp() != null) {
            return Result.done();
        }
        List<Pod> backends = paced(key, ServicePods.of(service, context.pods())).stream()
                .filter(PodEndpoint::counts)
                .filter(pod -> allowsLoopback || !PodEndpoint.hasLoopbackAddress(pod))
                .toList();
        List<EndpointSubset> subsets = subsets(service, backends);
        Map<String, String> labels = labels(service);
        boolean isSame = present.isPresent()
                && present.get().getSubsets().equals(subsets)
                && OptionalFields.or(present.get().getMetadata().getLabels()).equals(labels);
        Optional<String> trigger = triggers.next(service, backends);
        if (!isSame) {
            write(service, present, subsets, labels, trigger);
        }
        return Result.done();
    }

    private static boolean isOurs(Endpoints endpoints) {
        return "endpoint-controller"
                .equals(OptionalFields.or(endpoints.getMetadata().getLabels()).get(MANAGED_BY));
    }

    private void write(
            Service service,
            Optional<Endpoints> present,
            List<EndpointSubset> subsets,
            Map<String, String> labels,
            Optional<String> trigger) {
        ObjectMeta metadata = Metadata.copy(present.map(Endpoints::getMetadata).orElse(null));
        metadata.setNamespace(service.getMetadata().getNamespace());
        metadata.setName(service.getMetadata().getName());
        metadata.setLabels(labels);
        TriggerTimes.annotate(metadata, trigger);
        Endpoints wanted = new Endpoints();
        wanted.setMetadata(metadata);
        wanted.setSubsets(subsets);
        try {
            if (present.isPresent()) {
                latest.add(context.api().update(wanted));
            } else {
                context.api().create(wanted);
            }
        } catch (KubernetesClientException e) {
            boolean isLeaving =
                    e.getCode() == 403 && OptionalFields.or(e.getMessage(), "").contains("being terminated");
            if (!isLeaving) {
                throw e;
            }
        }
    }

    private static Map<String, String> labels(Service service) {
        Map<String, String> labels =
                new LinkedHashMap<>(OptionalFields.or(service.getMetadata().getLabels()));
        labels.remove(Slices.HEADLESS);
        labels.put(MANAGED_BY, "endpoint-controller");
        if ("None".equals(service.getSpec().getClusterIP())) {
            labels.put(Slices.HEADLESS, "");
        }
        return labels;
    }

    static List<EndpointSubset> subsets(Service service, List<Pod> pods) {
        String family = service.getSpec().getIpFamilies().isEmpty()
                ? OptionalFields.or(service.getSpec().getClusterIP(), "").contains(":") ? "IPv6" : "IPv4"
                : service.getSpec().getIpFamilies().getFirst();
        boolean publishes = OptionalFields.isTrue(service.getSpec().getPublishNotReadyAddresses());
        Map<List<PodEndpoint.Port>, Addresses> byPort = new LinkedHashMap<>();
        pods.stream().limit(MOST).forEach(pod -> {
            PodEndpoint backend = PodEndpoint.of(service, pod);
            Optional<String> address = backend.address(family);
            boolean hasPorts =
                    !backend.ports().isEmpty() || service.getSpec().getPorts().isEmpty();
            boolean isReady = publishes || (PodState.isReady(pod) && !PodState.isDeleting(pod));
            boolean isListed = isReady || (!PodState.isDeleting(pod) && mayBecomeReady(pod));
            if (address.isPresent() && hasPorts && isListed) {
                EndpointAddress entry = address(service, pod, address.get());
                for (List<PodEndpoint.Port> port : eachAlone(backend.ports())) {
                    Addresses group =
                            byPort.computeIfAbsent(port, _ -> new Addresses(new ArrayList<>(), new ArrayList<>()));
                    (isReady ? group.ready : group.notReady).add(entry);
                }
            }
        });
        return pack(byPort);
    }

    /** A Service without ports has one group without ports. */
    private static List<List<PodEndpoint.Port>> eachAlone(List<PodEndpoint.Port> ports) {
        return ports.isEmpty() ? List.of(ports) : ports.stream().map(List::of).toList();
    }

    /** Groups the ports into subsets. Ports with the same addresses share a subset, so each port is in exactly one subset. */
    private static List<EndpointSubset> pack(Map<List<PodEndpoint.Port>, Addresses> byPort) {
        Map<Addresses, List<PodEndpoint.Port>> groups = new LinkedHashMap<>();
        byPort.forEach((port, addresses) ->
                groups.computeIfAbsent(addresses, _ -> new ArrayList<>()).addAll(port));
        List<EndpointSubset> subsets = new ArrayList<>();
        groups.forEach((addresses, ports) -> subsets.add(new EndpointSubset(
                addresses.ready,
                addresses.notReady,
                ports.stream().map(EndpointsController::port).toList())));
        return subsets;
    }

    private static boolean mayBecomeReady(Pod pod) {
        return !"Never".equals(pod.getSpec().getRestartPolicy()) || !PodState.isFinished(pod);
    }

    private static EndpointAddress address(Service service, Pod pod, String address) {
        boolean isNamed = service.getMetadata().getName().equals(pod.getSpec().getSubdomain());
        EndpointAddress result = new EndpointAddress();
        result.setIp(address);
        result.setNodeName(pod.getSpec().getNodeName());
        result.setHostname(isNamed ? pod.getSpec().getHostname() : null);
        result.setTargetRef(PodEndpoint.reference(pod));
        return result;
    }

    private static EndpointPort port(PodEndpoint.Port port) {
        return new EndpointPortBuilder()
                .withName(port.name().isEmpty() ? null : port.name())
                .withProtocol(port.protocol())
                .withPort(port.number())
                .withAppProtocol(port.appProtocol().orElse(null))
                .build();
    }
}
