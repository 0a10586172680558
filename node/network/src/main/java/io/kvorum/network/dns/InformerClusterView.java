package io.kvorum.network.dns;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.network.ActualEndpoints;
import io.kvorum.network.StandbyState;
import java.util.List;
import java.util.Optional;

/** {@link ClusterView} backed by informers and their indexes. Thread-safe. */
final class InformerClusterView implements ClusterView {

    private static final String BY_ADDRESS = "dns-address";
    private static final String BY_SERVICE = "dns-service";

    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private final Informer<Node> nodes;
    private final Informer<Namespace> namespaces;
    private final ActualEndpoints actual;

    /** Create it before the informers start. */
    InformerClusterView(Informers informers, ActualEndpoints actual) {
        this.actual = actual;
        this.services = informers.of(Service.class);
        this.slices = informers.of(EndpointSlice.class);
        this.nodes = informers.of(Node.class);
        this.namespaces = informers.of(Namespace.class);
        services.addIndex(BY_ADDRESS, InformerClusterView::addresses);
        slices.addIndex(BY_ADDRESS, InformerClusterView::addresses);
        slices.addIndex(BY_SERVICE, InformerClusterView::serviceName);
        nodes.addIndex(
                BY_ADDRESS, node -> NodeClaims.isServer(node) ? NodeClaims.addresses(node, "InternalIP") : List.of());
    }

    private static List<String> addresses(Service service) {
        List<String> all = service.getSpec().getClusterIPs();
        return all == null ? List.of() : all;
    }

    private static List<String> addresses(EndpointSlice slice) {
        return Optional.ofNullable(slice.getEndpoints()).orElse(List.of()).stream()
                .map(Endpoint::getAddresses)
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> serviceName(EndpointSlice slice) {
        var labels = slice.getMetadata().getLabels();
        String name = labels == null ? null : labels.get(NamedEndpoint.SERVICE_NAME);
        return name == null ? List.of() : List.of(slice.getMetadata().getNamespace() + "/" + name);
    }

    /** Calls the listener, which must not block, when an answer may have changed. */
    void onChange(Runnable listener) {
        services.onChange((_, _) -> listener.run());
        slices.onChange((_, _) -> listener.run());
        namespaces.onChange((_, _) -> listener.run());
        nodes.onChange((before, after) -> {
            if (!NodeClaims.addresses(before).equals(NodeClaims.addresses(after))) {
                listener.run();
            }
        });
    }

    void save(StandbyState state) {
        SavedClusterView.save(
                this, new SavedClusterView.Content(names(namespaces), names(nodes), services.all()), state);
    }

    private static List<String> names(Informer<? extends HasMetadata> informer) {
        return informer.all().stream()
                .map(object -> object.getMetadata().getName())
                .toList();
    }

    @Override
    public Optional<Service> service(String namespace, String name) {
        return services.find(new ObjectKey(namespace, name));
    }

    @Override
    public List<EndpointSlice> slices(String namespace, String service) {
        List<EndpointSlice> stored = slices.byIndex(BY_SERVICE, namespace + "/" + service);
        return service(namespace, service)
                .map(found -> actual.of(found, stored))
                .orElse(stored);
    }

    @Override
    public Optional<Service> serviceAt(String address) {
        return services.byIndex(BY_ADDRESS, address).stream().findFirst();
    }

    @Override
    public List<EndpointSlice> slicesWith(String address) {
        return slices.byIndex(BY_ADDRESS, address);
    }

    @Override
    public boolean hasNamespace(String name) {
        return namespaces.find(ObjectKey.ofCluster(name)).isPresent();
    }

    @Override
    public List<String> nodeAddresses(String name) {
        return NodeClaims.addresses(
                nodes.find(ObjectKey.ofCluster(name))
                        .filter(node -> !name.contains(".") || NodeClaims.isServer(node))
                        .orElse(null),
                "InternalIP");
    }

    @Override
    public List<String> serversAt(String address) {
        return nodes.byIndex(BY_ADDRESS, address).stream()
                .map(node -> node.getMetadata().getName())
                .sorted()
                .toList();
    }
}
