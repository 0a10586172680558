package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.model.IpFamily;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads the IP families and cluster IPs of a Service. Pure functions. */
public final class ServiceAddresses {
    private ServiceAddresses() {}

    /** Returns the primary family first. A Service from before Kubernetes 1.21 has no {@code ipFamilies}. */
    public static List<IpFamily> families(Service service) {
        List<IpFamily> listed = Stream.ofNullable(service.getSpec().getIpFamilies())
                .flatMap(List::stream)
                .map(name -> "IPv6".equals(name) ? IpFamily.IPV6 : IpFamily.IPV4)
                .toList();
        return listed.isEmpty()
                ? List.of(
                        IpFamily.of(Objects.requireNonNullElse(service.getSpec().getClusterIP(), "")))
                : listed;
    }

    /** Returns the values as they are stored, so {@code None} for a headless Service. */
    public static List<String> clusterIps(Service service) {
        return Stream.concat(
                        Stream.ofNullable(service.getSpec().getClusterIP()),
                        Stream.ofNullable(service.getSpec().getClusterIPs()).flatMap(List::stream))
                .distinct()
                .toList();
    }
}
