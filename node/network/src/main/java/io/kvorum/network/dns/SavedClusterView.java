package io.kvorum.network.dns;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.network.StandbyState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link ClusterView} as it was saved for the standby. Its objects have only the fields that {@link ClusterZone} reads. Immutable. */
final class SavedClusterView implements ClusterView {
    private static final String NAMESPACES = "namespaces";
    private static final String NODE = "node";
    private static final String SERVERS = "servers";
    private static final String SERVICE = "service";
    private static final String PORT = "port";
    private static final String ENDPOINT = "endpoint";
    private static final int PORT_FIELDS = 3;

    private final Set<String> namespaces;
    private final Map<String, List<String>> nodes = new HashMap<>();
    private final Map<String, List<String>> servers = new HashMap<>();
    private final Map<String, Service> services = new HashMap<>();
    private final Map<String, Service> servicesByAddress = new HashMap<>();
    private final Map<String, List<EndpointSlice>> slices = new HashMap<>();
    private final Map<String, List<EndpointSlice>> slicesByAddress = new HashMap<>();

    SavedClusterView(StandbyState state) {
        namespaces = Set.copyOf(state.first(NAMESPACES));
        state.all(SERVERS).forEach(row -> servers.put(row.getFirst(), row.subList(1, row.size())));
        state.all(NODE).forEach(row -> nodes.put(row.getFirst(), row.subList(1, row.size())));
        state.all(SERVICE).forEach(this::addService);
        state.all(PORT).forEach(this::addPort);
        state.all(ENDPOINT).forEach(this::addEndpoint);
    }

    /** The names of everything that a view has. */
    record Content(List<String> namespaces, List<String> nodes, List<Service> services) {}

    static void save(ClusterView view, Content content, StandbyState state) {
        state.add(NAMESPACES, content.namespaces());
        for (String node : content.nodes()) {
            for (String address : view.nodeAddresses(node)) {
                state.add(
                        SERVERS,
                        Stream.concat(Stream.of(address), view.serversAt(address).stream())
                                .toList());
            }
            state.add(
                    NODE,
                    Stream.concat(Stream.of(node), view.nodeAddresses(node).stream())
                            .toList());
        }
        for (Service service : content.services()) {
            String namespace = service.getMetadata().getNamespace();
            String name = service.getMetadata().getName();
            String key = key(namespace, name);
            ServiceSpec spec = service.getSpec();
            List<String> row = new ArrayList<>(List.of(
                    namespace, name, text(spec.getType()), text(spec.getExternalName()), text(spec.getClusterIP())));
            row.addAll(Objects.requireNonNullElse(spec.getClusterIPs(), List.of()));
            state.add(SERVICE, row);
            for (ServicePort port : spec.getPorts()) {
                state.add(
                        PORT,
                        key,
                        text(port.getName()),
                        Objects.requireNonNullElse(port.getProtocol(), "TCP"),
                        String.valueOf(port.getPort()));
            }
            NamedEndpoint.of(view.slices(namespace, name), Boolean.TRUE.equals(spec.getPublishNotReadyAddresses()))
                    .forEach(endpoint -> save(key, endpoint, state));
        }
    }

    private static void save(String service, NamedEndpoint endpoint, StandbyState state) {
        List<String> row = new ArrayList<>(List.of(service, endpoint.label(), endpoint.address()));
        endpoint.ports()
                .forEach(port -> row.addAll(List.of(port.name(), port.protocol(), Integer.toString(port.number()))));
        state.add(ENDPOINT, row);
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    private static String key(String namespace, String name) {
        return namespace + "/" + name;
    }

    private void addService(List<String> row) {
        var metadata = new ObjectMeta();
        metadata.setNamespace(row.get(0));
        metadata.setName(row.get(1));
        // The slices share this metadata.
        metadata.setLabels(Map.of(NamedEndpoint.SERVICE_NAME, row.get(1)));
        var spec = new ServiceSpec();
        spec.setType(row.get(2));
        spec.setExternalName(row.get(3));
        spec.setClusterIP(row.get(4));
        spec.setClusterIPs(row.subList(5, row.size()));
        var service = new Service();
        service.setMetadata(metadata);
        service.setSpec(spec);
        services.put(key(row.get(0), row.get(1)), service);
        spec.getClusterIPs().forEach(address -> servicesByAddress.put(address, service));
    }

    private void addPort(List<String> row) {
        var port = new ServicePort();
        port.setName(row.get(1));
        port.setProtocol(row.get(2));
        port.setPort(Integer.valueOf(row.get(3)));
        Objects.requireNonNull(services.get(row.getFirst()))
                .getSpec()
                .getPorts()
                .add(port);
    }

    private void addEndpoint(List<String> row) {
        var endpoint = new Endpoint();
        endpoint.setHostname(row.get(1));
        endpoint.setAddresses(List.of(row.get(2)));
        var slice = new EndpointSlice();
        slice.setMetadata(Objects.requireNonNull(services.get(row.getFirst())).getMetadata());
        slice.setEndpoints(List.of(endpoint));
        for (int at = 3; at < row.size(); at += PORT_FIELDS) {
            var port = new EndpointPort();
            port.setName(row.get(at));
            port.setProtocol(row.get(at + 1));
            port.setPort(Integer.valueOf(row.get(at + 2)));
            slice.getPorts().add(port);
        }
        slices.computeIfAbsent(row.getFirst(), _ -> new ArrayList<>()).add(slice);
        slicesByAddress.computeIfAbsent(row.get(2), _ -> new ArrayList<>()).add(slice);
    }

    @Override
    public Optional<Service> service(String namespace, String name) {
        return Optional.ofNullable(services.get(key(namespace, name)));
    }

    @Override
    public List<EndpointSlice> slices(String namespace, String service) {
        return slices.getOrDefault(key(namespace, service), List.of());
    }

    @Override
    public Optional<Service> serviceAt(String address) {
        return Optional.ofNullable(servicesByAddress.get(address));
    }

    @Override
    public List<EndpointSlice> slicesWith(String address) {
        return slicesByAddress.getOrDefault(address, List.of());
    }

    @Override
    public boolean hasNamespace(String name) {
        return namespaces.contains(name);
    }

    @Override
    public List<String> serversAt(String address) {
        return servers.getOrDefault(address, List.of());
    }

    @Override
    public List<String> nodeAddresses(String name) {
        return nodes.getOrDefault(name, List.of());
    }
}
