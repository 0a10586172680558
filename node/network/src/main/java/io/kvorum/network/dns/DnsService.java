package io.kvorum.network.dns;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.objects.BuiltInDns;
import io.kvorum.client.objects.ServiceAddresses;
import io.kvorum.model.IpFamily;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.List;

/**
 * Creates the Service {@code kube-dns}, which reserves the cluster DNS address and which tools look for. One instance per server retries
 * in the background until the Service exists.
 */
public final class DnsService implements AutoCloseable {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final String NAMESPACE = "kube-system";
    private static final String NAME = "kube-dns";

    private final KubernetesClient client;
    private final List<String> addresses;
    private final BackgroundTask task;

    /** @param addresses one for each IP family, such as {@code 10.43.0.10} */
    public DnsService(KubernetesClient client, List<String> addresses) {
        this.client = client;
        this.addresses = List.copyOf(addresses);
        this.task = BackgroundTask.named("dns-service")
                .untilSuccess()
                .backoff(RETRY, RETRY)
                .expecting(KubernetesClientException.class)
                .uninterruptible()
                .build(this::ensure);
    }

    public void start() {
        task.start();
    }

    /** Creates the Service if it does not exist, and adds the address of a new IP family. */
    private void ensure() {
        var services = client.services().inNamespace(NAMESPACE);
        Service stored = services.withName(NAME).get();
        if (stored == null) {
            services.resource(withAddresses(service())).create();
        } else if (addresses.size() > 1 && ServiceAddresses.clusterIps(stored).equals(addresses.subList(0, 1))) {
            services.resource(withAddresses(stored)).update();
        }
    }

    private Service withAddresses(Service service) {
        return service.edit()
                .editSpec()
                .withClusterIP(addresses.getFirst())
                .withClusterIPs(addresses)
                .withIpFamilies(IpFamily.allOf(addresses).stream()
                        .map(IpFamily::toString)
                        .toList())
                .withIpFamilyPolicy(addresses.size() > 1 ? "RequireDualStack" : "SingleStack")
                .endSpec()
                .build();
    }

    private static Service service() {
        return new ServiceBuilder()
                .withNewMetadata()
                .withName(NAME)
                .withNamespace(NAMESPACE)
                .addToLabels("k8s-app", NAME)
                .addToLabels("kubernetes.io/cluster-service", "true")
                .addToLabels("kubernetes.io/name", "CoreDNS")
                .addToAnnotations(BuiltInDns.ANNOTATION, "true")
                .endMetadata()
                .withNewSpec()
                .withType("ClusterIP")
                .addNewPort()
                .withName("dns")
                .withPort(53)
                .withProtocol("UDP")
                .withTargetPort(new IntOrString(53))
                .endPort()
                .addNewPort()
                .withName("dns-tcp")
                .withPort(53)
                .withProtocol("TCP")
                .withTargetPort(new IntOrString(53))
                .endPort()
                .endSpec()
                .build();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
