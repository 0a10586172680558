package io.kvorum.network.dns;

import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.BuiltInDns;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether this node runs a DNS server, and for which cluster IPs. Create it before the informers start. Thread-safe. */
public final class DnsScope {
    /** The Service through which NodeLocal DNSCache reaches cluster DNS. */
    private static final ObjectKey CACHE_UPSTREAM = new ObjectKey("kube-system", "kube-dns-upstream");

    private final Informer<Service> services;
    private final boolean isEnabled;
    private final List<String> clusterDnsAddresses;

    /** @param isEnabled false with {@code --disable=coredns} */
    public DnsScope(Informers informers, boolean isEnabled, List<String> clusterDnsAddresses) {
        this.services = informers.of(Service.class);
        this.isEnabled = isEnabled;
        this.clusterDnsAddresses = List.copyOf(clusterDnsAddresses);
    }

    public boolean runsServer() {
        return isEnabled;
    }

    /** Returns true if the built-in server is the cluster's DNS server now. */
    public boolean isBuiltIn() {
        return isEnabled
                && services.find(BuiltInDns.SERVICE)
                        .filter(BuiltInDns::isForPods)
                        .isEmpty();
    }

    /** Returns the cluster IPs whose queries the built-in server receives now. */
    public List<String> serviceAddresses() {
        Optional<String> upstream =
                services.find(CACHE_UPSTREAM).map(service -> service.getSpec().getClusterIP());
        return isBuiltIn()
                ? Stream.concat(clusterDnsAddresses.stream(), upstream.stream()).toList()
                : List.of();
    }
}
