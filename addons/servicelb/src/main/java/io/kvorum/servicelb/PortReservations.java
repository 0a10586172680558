package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.LoadBalancerPorts;
import io.kvorum.client.reconcile.ControlLoop;
import io.kvorum.client.reconcile.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records on each Node the ports that Services use there, so that pods with one of these ports as a hostPort are not scheduled to that
 * node. Thread-safe.
 */
public final class PortReservations {
    private final ObjectApi api;

    PortReservations(ObjectApi api) {
        this.api = api;
    }

    /** Starts removing all reservations and the Services' addresses, for {@code --disable servicelb}. */
    public static ControlLoop startRelease(KubernetesClient client) {
        var reservations = new PortReservations(new ObjectApi(client));
        var loop = new ControlLoop("servicelb-removal", 1, _ -> {
            List<Node> nodes = client.nodes().list().getItems();
            if (nodes.stream().anyMatch(node -> !LoadBalancerPorts.of(node).isEmpty())) {
                reservations.removeAddresses();
            }
            nodes.forEach(node -> reservations.write(node, List.of()));
            return Result.done();
        });
        loop.start();
        loop.enqueue(ObjectKey.ofCluster(ServiceLoadBalancer.NAME));
        return loop;
    }

    /** The service proxy would keep the nodes' ports open for as long as a status lists their addresses. */
    private void removeAddresses() {
        for (Service service : new ForeignAddresses(api)
                .without(api.client().services().inAnyNamespace().list().getItems())) {
            if (PortAssignment.isOurs(service)
                    && !PortAssignment.addresses(service).isEmpty()) {
                api.updateStatus(service.edit()
                        .editStatus()
                        .withNewLoadBalancer()
                        .endLoadBalancer()
                        .endStatus()
                        .build());
            }
        }
    }

    /** Returns the ports of processes, pods or Services, without those that a load balancer already held on the node. */
    static List<HostPorts.Taken> withoutReserved(List<HostPorts.Taken> ports, List<Node> nodes) {
        Map<String, Set<String>> reserved = new HashMap<>();
        nodes.forEach(node -> reserved.put(node.getMetadata().getName(), LoadBalancerPorts.of(node)));
        return ports.stream()
                .filter(taken -> !reserved.getOrDefault(taken.node(), Set.of()).contains(entry(taken.port())))
                .toList();
    }

    void write(Node node, List<NodePort> ports) {
        SortedSet<String> wanted =
                new TreeSet<>(ports.stream().map(PortReservations::entry).toList());
        if (!wanted.equals(LoadBalancerPorts.of(node))) {
            ObjectNode patch = Json.object();
            patch.withObject("/metadata/annotations")
                    .put(LoadBalancerPorts.ANNOTATION, wanted.isEmpty() ? null : String.join(",", wanted));
            api.mergePatchAt(ApiResource.of(Node.class).path(ObjectKey.of(node)), patch.toString());
        }
    }

    private static String entry(NodePort port) {
        return LoadBalancerPorts.entry(port.protocol(), port.number());
    }
}
