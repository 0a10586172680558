package io.kvorum.network.dns;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.BuiltInDns;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node runs a DNS server, and for which cluster IPs. Earlier releases ignored {@code --disable=coredns}, so a cluster
 * with that flag may depend on the built-in server. It stays as a fallback while the Service that such a release created exists and has
 * no ready endpoints. Create it before the informers start. Thread-safe.
 */
public final class DnsScope {
    private static final Logger LOG = LoggerFactory.getLogger(DnsScope.class);

    /** The Service through which NodeLocal DNSCache reaches cluster DNS. */
    private static final ObjectKey CACHE_UPSTREAM = new ObjectKey("kube-system", "kube-dns-upstream");

    /** The field manager with which earlier releases created the Service. */
    private static final String SERVER_MANAGER = "k3s-supervisor";

    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private final boolean isEnabled;
    private final List<String> clusterDnsAddresses;
    private volatile Optional<String> fallbackServiceUid = Optional.empty();

    /** @param isEnabled false with {@code --disable=coredns} */
    public DnsScope(Informers informers, boolean isEnabled, List<String> clusterDnsAddresses) {
        this.services = informers.of(Service.class);
        this.slices = informers.of(EndpointSlice.class);
        this.isEnabled = isEnabled;
        this.clusterDnsAddresses = List.copyOf(clusterDnsAddresses);
    }

    /** Looks for the Service of an earlier release. Lists it, because informers omit managed fields and the proxy may not get it. */
    public void detectFallback(KubernetesClient client) {
        if (isEnabled) {
            return;
        }
        fallbackServiceUid = client
                .services()
                .inNamespace(BuiltInDns.SERVICE.namespace())
                .withField("metadata.name", BuiltInDns.SERVICE.name())
                .list()
                .getItems()
                .stream()
                .filter(service -> !BuiltInDns.isMarked(service))
                .map(Service::getMetadata)
                .filter(metadata -> metadata.getManagedFields().stream()
                        .anyMatch(fields -> SERVER_MANAGER.equals(fields.getManager())))
                .map(ObjectMeta::getUid)
                .findFirst();
        if (fallbackServiceUid.isPresent()) {
            LOG.atWarn()
                    .addKeyValue("remedy", "remove the flag, or delete the Service kube-dns and deploy a DNS server")
                    .log(
                            "despite --disable=coredns, this node serves DNS while the Service kube-dns has no ready endpoints");
        }
    }

    public boolean runsServer() {
        return isEnabled || fallbackServiceUid.isPresent();
    }

    /** Returns true if the built-in server is the cluster's DNS server now. */
    public boolean isBuiltIn() {
        return isEnabled
                ? services.find(BuiltInDns.SERVICE)
                        .filter(BuiltInDns::isForPods)
                        .isEmpty()
                : hasFallbackService() && !hasReadyEndpoints();
    }

    /** Returns the cluster IPs whose queries the built-in server receives now. */
    public List<String> serviceAddresses() {
        Optional<String> upstream =
                services.find(CACHE_UPSTREAM).map(service -> service.getSpec().getClusterIP());
        return isBuiltIn()
                ? Stream.concat(clusterDnsAddresses.stream(), upstream.stream()).toList()
                : List.of();
    }

    private boolean hasFallbackService() {
        return fallbackServiceUid.isPresent()
                && services.find(BuiltInDns.SERVICE)
                        .map(service -> service.getMetadata().getUid())
                        .equals(fallbackServiceUid);
    }

    private boolean hasReadyEndpoints() {
        return slices.inNamespace(BuiltInDns.SERVICE.namespace()).stream()
                .filter(slice -> slice.getMetadata().getLabels() != null
                        && BuiltInDns.SERVICE
                                .name()
                                .equals(slice.getMetadata().getLabels().get("kubernetes.io/service-name")))
                .flatMap(slice -> Stream.ofNullable(slice.getEndpoints()).flatMap(List::stream))
                .anyMatch(endpoint -> endpoint.getConditions() == null
                        || !Boolean.FALSE.equals(endpoint.getConditions().getReady()));
    }
}
