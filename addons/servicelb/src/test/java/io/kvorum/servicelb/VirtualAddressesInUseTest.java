package io.kvorum.servicelb;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.informer.Informers;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class VirtualAddressesInUseTest {
    private static Service at(String address, Service service) {
        return new ServiceBuilder(service)
                .withNewStatus()
                .withNewLoadBalancer()
                .addNewIngress()
                .withIp(address)
                .endIngress()
                .endLoadBalancer()
                .endStatus()
                .build();
    }

    /** An agent got its address from a DHCP server that does not exclude the pool. */
    @Test
    void nodeAddressInThePoolStaysReservedForTheNode() throws InterruptedException {
        var server = new MemoryApi(InstantSource.system());
        var changed = new CountDownLatch(1);
        try (KubernetesClient client = Clients.inProcess(server, List.of());
                var informers = new Informers(client)) {
            var api = new ObjectApi(client);
            api.create(ClusterFixture.namespace());
            api.create(at("10.0.0.201", ClusterFixture.service("by-the-nodes", 80)));
            Service own = new ServiceBuilder(ClusterFixture.service("own", 443))
                    .editSpec()
                    .withLoadBalancerClass(VirtualAssignment.CLASS)
                    .endSpec()
                    .build();
            api.create(at("10.0.0.200", own));

            var inUse = new VirtualAddressesInUse(informers, ClusterFixture.POOL, changed::countDown);
            assertThat(informers.start(Duration.ofSeconds(20))).isTrue();

            assertThat(changed.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(inUse.now()).containsExactly(InetAddress.ofLiteral("10.0.0.200"));
        } finally {
            server.shutDown();
        }
    }
}
