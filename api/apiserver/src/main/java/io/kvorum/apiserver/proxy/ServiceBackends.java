package io.kvorum.apiserver.proxy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.ClusterObjects.Following;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import io.kvorum.model.IpNetwork;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Resolves a Service to its pod addresses by watching EndpointSlices. Thread-safe; start and close it once. */
public final class ServiceBackends implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * The relevant fields of an EndpointSlice.
     *
     * @param service the owning Service
     * @param ports pod ports by Service port name
     * @param ready ready IP addresses; DNS names are omitted, because they can resolve to addresses that validation rejects
     */
    private record Slice(String service, Map<String, Integer> ports, List<String> ready) {
        static Slice of(JsonNode slice) {
            Map<String, Integer> ports = new HashMap<>();
            Tree.objects(slice, "ports").stream()
                    .filter(port -> Backend.isPort(Tree.number(port, "port")))
                    .forEach(port -> ports.put(Tree.text(port, "name"), (int) Tree.number(port, "port")));
            List<String> ready = Tree.objects(slice, "endpoints").stream()
                    .filter(endpoint ->
                            endpoint.path("conditions").path("ready").asBoolean(true))
                    .map(endpoint -> endpoint.path("addresses").path(0).asString(""))
                    .filter(address -> IpNetwork.address(address).isPresent())
                    .toList();
            return new Slice(
                    Tree.text(slice, "metadata", "labels", "kubernetes.io/service-name"), Map.copyOf(ports), ready);
        }
    }

    private final ClusterObjects objects;
    private final RandomGenerator chance;
    private final Egress egress;
    /** The EndpointSlices by namespace, then by name. */
    private final Map<String, Map<String, Slice>> slices = new ConcurrentHashMap<>();

    private final CountDownLatch known = new CountDownLatch(1);
    private volatile @Nullable Following following;

    public ServiceBackends(ClusterObjects objects, RandomGenerator chance, Egress egress) {
        this.objects = objects;
        this.chance = chance;
        this.egress = egress;
    }

    public Egress egress() {
        return egress;
    }

    public void start() {
        following = objects.follow(KnownResources.ENDPOINT_SLICES, new Keeper());
    }

    @Override
    public void close() {
        Following started = following;
        if (started != null) {
            started.close();
        }
    }

    /** Called by one thread at a time. */
    private final class Keeper implements ClusterObjects.Listener {
        @Override
        public void replaced(List<ObjectNode> all) {
            Map<String, Map<String, Slice>> next = new HashMap<>();
            all.forEach(each -> next.computeIfAbsent(Fields.namespace(each), _ -> new ConcurrentHashMap<>())
                    .put(Fields.name(each), Slice.of(each)));
            slices.putAll(next);
            slices.keySet().retainAll(next.keySet());
            known.countDown();
        }

        @Override
        public void changed(ObjectNode slice) {
            slices.computeIfAbsent(Fields.namespace(slice), _ -> new ConcurrentHashMap<>())
                    .put(Fields.name(slice), Slice.of(slice));
        }

        @Override
        public void removed(ObjectNode slice) {
            slices.computeIfPresent(Fields.namespace(slice), (_, all) -> {
                all.remove(Fields.name(slice));
                return all.isEmpty() ? null : all;
            });
        }
    }

    Backend choose(String namespace, ProxyName wanted, String pathAndQuery) {
        objects.find(KnownResources.SERVICES, namespace, wanted.name())
                .ifPresent(service -> requireEndpoints(service, wanted.port()));
        InetSocketAddress first = ready(namespace, wanted.name(), wanted.port()).getFirst();
        return new Backend(wanted.kind(), first.getHostString(), first.getPort(), pathAndQuery);
    }

    /** A Service without any EndpointSlice, such as one without a selector, gets 404 from the proxy. */
    private void requireEndpoints(JsonNode service, String port) {
        String name = Fields.name(service);
        if (!port.isEmpty()) {
            var _ = portName(service, port);
        }
        awaitSlices();
        if (slices.getOrDefault(Fields.namespace(service), Map.of()).values().stream()
                .noneMatch(slice -> slice.service.equals(name))) {
            throw ApiException.notFound(KnownResources.ENDPOINTS, name);
        }
    }

    /**
     * Returns the addresses of the Service's ready endpoints in random order, at least one.
     *
     * @param port the Service port's number or name; empty if it has only one
     * @throws ApiException 404 if the Service does not exist, 503 if it has no such port or no ready endpoint
     */
    List<InetSocketAddress> ready(String namespace, String name, String port) {
        JsonNode service = objects.find(KnownResources.SERVICES, namespace, name)
                .orElseThrow(() -> ApiException.notFound(KnownResources.SERVICES, name));
        String portName = portName(service, port);
        awaitSlices();
        List<InetSocketAddress> ready = new ArrayList<>();
        for (Slice slice : slices.getOrDefault(namespace, Map.of()).values()) {
            Integer listening = slice.ports.get(portName);
            if (slice.service.equals(name) && listening != null) {
                slice.ready.forEach(pod -> ready.add(InetSocketAddress.createUnresolved(pod, listening)));
            }
        }
        if (ready.isEmpty()) {
            throw ApiException.unavailable("no endpoints available for service \"%s\"".formatted(name), 0);
        }
        ready.removeIf(pod -> !egress.allows(pod.getHostString()));
        if (ready.isEmpty()) {
            throw ApiException.unavailable(
                    "service \"%s\" has no loopback endpoint, and this API server connects only to loopback addresses"
                            .formatted(name),
                    0);
        }
        Collections.shuffle(ready, chance);
        return ready;
    }

    private void awaitSlices() {
        try {
            if (!known.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw ApiException.unavailable("service endpoints are still loading", 1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiException.timeout("request did not complete within requested timeout", 0);
        }
    }

    /** Returns the name of the Service port with the given number or name, or of the only port if none is given. */
    private static String portName(JsonNode service, String wanted) {
        JsonNode ports = service.path("spec").path("ports");
        for (JsonNode port : ports) {
            String name = port.path("name").asString("");
            boolean isWanted = wanted.isEmpty()
                    ? ports.size() == 1
                    : name.equals(wanted)
                            || Integer.toString(port.path("port").asInt(0)).equals(wanted);
            if (isWanted) {
                return name;
            }
        }
        throw ApiException.unavailable(
                "no service port \"%s\" found for service \"%s\"".formatted(wanted, Fields.name(service)), 0);
    }
}
