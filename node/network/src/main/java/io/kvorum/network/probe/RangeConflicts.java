package io.kvorum.network.probe;

import io.kvorum.model.IpNetwork;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.network.kernel.HostNetwork;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the settings of the address ranges that break the pod network of a node. Immutable. */
public record RangeConflicts(IpNetwork clusterCidr, Optional<IpNetwork> serviceCidr) {
    /**
     * @param nodeAddresses count on an interface of any kind
     * @param apiService the cluster IP of the Service {@code kubernetes}
     */
    public List<NodeProblem> on(
            HostNetwork host, List<String> nodeAddresses, Optional<IpNetwork> podCidr, Optional<IpNetwork> apiService) {
        Stream<String> moved = apiService
                .flatMap(address -> serviceCidr
                        .filter(range -> !range.contains(address))
                        .map(range -> "the cluster IP %s of the API is outside --service-cidr %s"
                                .formatted(address.addressText(), range)))
                .stream();
        Stream<String> changed = podCidr.filter(own -> !clusterCidr.contains(own)).stream()
                .map(own -> "the pod CIDR %s is outside --cluster-cidr %s".formatted(own, clusterCidr));
        Stream<String> overlaps = host.addresses().stream()
                .filter(address -> nodeAddresses.contains(address.cidr().addressText())
                        || host.link(address.link())
                                .filter(HostNetwork.Link::isPhysical)
                                .isPresent())
                .flatMap(address -> overlap(address).stream());
        List<String> details =
                Stream.concat(Stream.concat(changed, moved), overlaps.limit(1)).toList();
        return details.isEmpty()
                ? List.of()
                : List.of(new NodeProblem(ProblemKind.NETWORK_RANGE_CONFLICT, String.join(", and ", details)));
    }

    private Optional<String> overlap(HostNetwork.Address address) {
        IpNetwork own = IpNetwork.address(address.cidr().addressText()).orElseThrow();
        return Optional.of(clusterCidr)
                .filter(range -> range.contains(own))
                .map(range -> "--cluster-cidr " + range)
                .or(() -> serviceCidr.filter(range -> range.contains(own)).map(range -> "--service-cidr " + range))
                .map(flag -> "the address %s of %s is inside %s".formatted(own.addressText(), address.link(), flag));
    }
}
