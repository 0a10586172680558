package io.kvorum.controllers.endpoints;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.kvorum.controllers.OptionalFields;
import io.kvorum.controllers.Owners;
import io.kvorum.model.IpNetwork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Converts Endpoints to EndpointSlices: one per address family and set of ports. Pure functions. */
final class MirroredSlices {
    static final String MANAGER = "endpointslicemirroring-controller.k8s.io";
    /** The maximum number of addresses to mirror. Upstream's limit is no higher. */
    private static final int MOST = 1000;

    private record Group(String family, List<EndpointPort> ports) {}

    private MirroredSlices() {}

    static List<EndpointSlice> of(Endpoints endpoints) {
        Map<Group, Map<String, Endpoint>> groups = new LinkedHashMap<>();
        for (EndpointSubset subset : endpoints.getSubsets()) {
            List<EndpointPort> ports = ports(subset);
            subset.getAddresses().forEach(address -> add(groups, ports, address, true));
            subset.getNotReadyAddresses().forEach(address -> add(groups, ports, address, false));
        }
        List<EndpointSlice> slices = new ArrayList<>();
        groups.forEach((group, content) -> slices.add(slice(endpoints, group, List.copyOf(content.values()))));
        return slices;
    }

    /** Returns the number of addresses above the limit. */
    static int leftOut(Endpoints endpoints, List<EndpointSlice> mirrored) {
        int all = (int) endpoints.getSubsets().stream()
                .flatMap(subset -> Stream.concat(subset.getAddresses().stream(), subset.getNotReadyAddresses().stream())
                        .map(address -> List.of(identity(address), subset.getPorts())))
                .distinct()
                .count();
        return all
                - mirrored.stream()
                        .mapToInt(slice -> slice.getEndpoints().size())
                        .sum();
    }

    /** Returns a key that identifies the endpoint. Pods on the host network share an IP address and differ only in their reference. */
    private static String identity(EndpointAddress address) {
        return address.getIp() + " " + address.getHostname() + " " + address.getTargetRef();
    }

    private static List<EndpointPort> ports(EndpointSubset subset) {
        return subset.getPorts().stream()
                .map(port -> new EndpointPortBuilder()
                        .withName(OptionalFields.or(port.getName(), ""))
                        .withProtocol(OptionalFields.or(port.getProtocol(), "TCP"))
                        .withPort(port.getPort())
                        .withAppProtocol(port.getAppProtocol())
                        .build())
                .toList();
    }

    private static void add(
            Map<Group, Map<String, Endpoint>> groups,
            List<EndpointPort> ports,
            EndpointAddress address,
            boolean isReady) {
        String family = address.getIp().contains(":") ? "IPv6" : "IPv4";
        Map<String, Endpoint> group = groups.computeIfAbsent(new Group(family, ports), _ -> new LinkedHashMap<>());
        if (group.size() < MOST) {
            group.putIfAbsent(
                    identity(address),
                    new EndpointBuilder()
                            .withAddresses(IpNetwork.address(address.getIp())
                                    .map(IpNetwork::addressText)
                                    .orElse(address.getIp()))
                            .withNewConditions()
                            .withReady(isReady)
                            .endConditions()
                            .withHostname(address.getHostname())
                            .withNodeName(address.getNodeName())
                            .withTargetRef(address.getTargetRef())
                            .build());
        }
    }

    /** Builds the EndpointSlice of a group. Its name is derived from the group, so that a stale cache cannot cause a duplicate. */
    private static EndpointSlice slice(Endpoints endpoints, Group group, List<Endpoint> content) {
        String name = endpoints.getMetadata().getName();
        String suffix = Integer.toHexString(group.toString().hashCode());
        Map<String, String> annotations =
                new LinkedHashMap<>(OptionalFields.or(endpoints.getMetadata().getAnnotations()));
        annotations.remove(TriggerTimes.ANNOTATION);
        annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace(endpoints.getMetadata().getNamespace())
                .withName(name + "-" + suffix)
                .withGenerateName(name + "-")
                .withAnnotations(annotations)
                .withLabels(new LinkedHashMap<>(
                        OptionalFields.or(endpoints.getMetadata().getLabels())))
                .addToLabels(Slices.SERVICE, name)
                .addToLabels(Slices.MANAGED_BY, MANAGER)
                .withOwnerReferences(Owners.controllerReference(endpoints))
                .endMetadata()
                .withAddressType(group.family)
                .withPorts(group.ports)
                .withEndpoints(content)
                .build();
    }

    static boolean isSame(EndpointSlice one, EndpointSlice other) {
        return one.getEndpoints().equals(other.getEndpoints())
                && OptionalFields.or(one.getMetadata().getAnnotations())
                        .equals(OptionalFields.or(other.getMetadata().getAnnotations()))
                && OptionalFields.or(one.getMetadata().getLabels())
                        .equals(OptionalFields.or(other.getMetadata().getLabels()));
    }
}
