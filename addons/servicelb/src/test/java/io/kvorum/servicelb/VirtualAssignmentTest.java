package io.kvorum.servicelb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VirtualAssignmentTest {
    private static Map<String, String> served(AddressPool pool, Service... services) {
        var assignment = new PortAssignment(
                List.of(ClusterFixture.server("till", "10.0.0.9")),
                List.of(),
                List.of(services),
                ClusterFixture.offer(pool));
        Map<String, String> text = new TreeMap<>();
        assignment
                .serve(List.of(services))
                .forEach((service, outcome) -> text.put(
                        service.getMetadata().getName(),
                        outcome.obstacle().orElseGet(() -> String.join(" ", outcome.addresses()))));
        return text;
    }

    private static Service naming(Service service, String address) {
        return new ServiceBuilder(service)
                .editSpec()
                .withLoadBalancerIP(address)
                .endSpec()
                .build();
    }

    private static Service annotated(Service service, String annotation, String value) {
        return new ServiceBuilder(service)
                .editMetadata()
                .addToAnnotations(annotation, value)
                .endMetadata()
                .build();
    }

    private static Service ofClass(Service service) {
        return new ServiceBuilder(service)
                .editSpec()
                .withLoadBalancerClass("kvorum.io/virtual-ip")
                .endSpec()
                .build();
    }

    private static Service having(Service service, String address) {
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

    @Test
    void aServiceGetsThePoolAddressThatItRequestsByFieldOrAnnotation() {
        assertThat(served(
                        ClusterFixture.POOL,
                        naming(ClusterFixture.service("field", 80), "10.0.0.201"),
                        annotated(ClusterFixture.service("kube-vip", 81), "kube-vip.io/loadbalancerIPs", "10.0.0.201"),
                        annotated(
                                ClusterFixture.service("metallb", 82),
                                "metallb.io/loadBalancerIPs",
                                "fd00::1, 10.0.0.200"),
                        annotated(
                                ClusterFixture.service("older", 83),
                                "metallb.universe.tf/loadBalancerIPs",
                                "10.0.0.200")))
                .isEqualTo(Map.of(
                        "field", "10.0.0.201",
                        "kube-vip", "10.0.0.201",
                        "metallb", "10.0.0.200",
                        "older", "10.0.0.200"));
    }

    @Test
    void aRequestedAddressOutsideThePoolIsIgnoredAsInK3s() {
        assertThat(served(ClusterFixture.POOL, naming(ClusterFixture.service("web", 80), "192.0.2.1")))
                .containsEntry("web", "10.0.0.9");
    }

    @Test
    void serviceOfTheVirtualIpClassGetsAFreePoolAddressAndKeepsIt() {
        assertThat(served(
                        ClusterFixture.POOL,
                        ofClass(ClusterFixture.service("any", 80)),
                        naming(ClusterFixture.service("named", 443), "10.0.0.200"),
                        ofClass(ClusterFixture.service("late", 80))))
                .isEqualTo(Map.of(
                        "any", "10.0.0.201",
                        "named", "10.0.0.200",
                        "late", "no load balancer: all addresses of --virtual-ip-pool are in use"));
        assertThat(served(ClusterFixture.POOL, having(ofClass(ClusterFixture.service("any", 80)), "10.0.0.201")))
                .containsEntry("any", "10.0.0.201");
        assertThat(served(AddressPool.NONE, ofClass(ClusterFixture.service("any", 80))))
                .containsEntry(
                        "any",
                        "no load balancer: no virtual IPs are configured; start the servers with --virtual-ip-pool");
    }

    /** The servers would claim the address, and the node would become unreachable. */
    @Test
    void noServiceGetsTheAddressOfANodeThatIsInThePool() {
        AddressPool pool = AddressPool.of(List.of("10.0.0.9-10.0.0.10"));

        assertThat(served(
                        pool,
                        ofClass(ClusterFixture.service("any", 80)),
                        having(ofClass(ClusterFixture.service("before", 443)), "10.0.0.9"),
                        naming(ClusterFixture.service("named", 81), "10.0.0.9")))
                .isEqualTo(Map.of(
                        "any", "no load balancer: all addresses of --virtual-ip-pool are in use",
                        "before", "10.0.0.10",
                        "named",
                                "no load balancer: 10.0.0.9 is a node's address; remove it from"
                                        + " --virtual-ip-pool on the servers"));
    }

    @Test
    void twoServicesShareAnAddressOnDifferentPorts() {
        assertThat(served(
                        ClusterFixture.POOL,
                        naming(ClusterFixture.service("a", 80), "10.0.0.200"),
                        naming(ClusterFixture.service("b", 80), "10.0.0.200")))
                .containsEntry("a", "10.0.0.200")
                .containsEntry("b", "no load balancer: Service shop/a uses port 80/TCP of 10.0.0.200");
    }

    @Test
    void serviceOnNodeAddressesMayUseTheSamePortAsAServiceOnAVirtualIp() {
        assertThat(served(
                        ClusterFixture.POOL,
                        naming(ClusterFixture.service("own", 80), "10.0.0.200"),
                        ClusterFixture.service("nodes", 80)))
                .isEqualTo(Map.of("own", "10.0.0.200", "nodes", "10.0.0.9"));
    }

    @Test
    void aPoolUsesMetalLbSyntax() {
        AddressPool pool = AddressPool.of(List.of("10.0.0.8/30", "10.0.1.7", "10.0.2.1 - 10.0.2.2"));

        assertThat(pool.addresses()).containsExactly("10.0.0.9", "10.0.0.10", "10.0.1.7", "10.0.2.1", "10.0.2.2");
        assertThat(pool.contains("10.0.0.8")).isFalse();
        assertThat(AddressPool.of(List.of("fd00::/64")).addresses().limit(2)).containsExactly("fd00::1", "fd00::2");
        for (String wrong : List.of("10.0.2.2-10.0.2.1", "10.0.0.1-fd00::1", "shop", "10.0.0.1-", "")) {
            assertThatThrownBy(() -> AddressPool.of(List.of(wrong))).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void anAgentsAddressIsNotNewlyAssignedButNeverReleased() {
        Service holding = having(naming(ClusterFixture.service("holding", 80), "10.0.0.200"), "10.0.0.200");
        Service late = naming(ClusterFixture.service("late", 80), "10.0.0.201");
        List<Service> all = List.of(holding, late);
        List<Node> agents = List.of(ClusterFixture.node("a", "10.0.0.200"), ClusterFixture.node("b", "10.0.0.201"));

        var outcomes = new PortAssignment(agents, List.of(), all, ClusterFixture.OFFER).serve(all);

        assertThat(outcomes.values())
                .extracting(PortAssignment.Outcome::addresses)
                .containsExactly(List.of("10.0.0.200"), List.of());
    }

    @Test
    void aServiceKeepsItsAddressWhenOthersRequestIt() {
        assertThat(served(
                        ClusterFixture.POOL,
                        having(ofClass(ClusterFixture.service("any", 80)), "10.0.0.9"),
                        having(naming(ClusterFixture.service("named", 80), "10.0.0.200"), "10.0.0.9"),
                        having(ofClass(ClusterFixture.service("web", 80)), "10.0.0.200")))
                .containsEntry("web", "10.0.0.200")
                .containsEntry("any", "10.0.0.201");
    }
}
