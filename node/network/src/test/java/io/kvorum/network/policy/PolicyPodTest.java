package io.kvorum.network.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.kvorum.client.objects.PodCidrOwners;
import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyPodTest {
    private static Node node(String name, String podCidr) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withPodCIDR(podCidr)
                .endSpec()
                .build();
    }

    @ParameterizedTest
    @CsvSource({"a,10.42.0.5,false", "b,10.42.1.5,false", "b,10.42.0.5,true", "c,10.42.0.5,true"})
    void anAddressBelongsToTheNodeWithTheValidPodCidr(String node, String address, boolean isForged) {
        var owners = new PodCidrOwners(
                List.of(node("a", "10.42.0.0/24"), node("b", "10.42.1.0/24"), node("c", "10.42.0.0/25")),
                IpNetwork.parse("10.42.0.0/16"));

        assertThat(new PolicyPod("shop", Map.of(), address, new TreeMap<>(), node).hasAddressOfAnotherNode(owners))
                .isEqualTo(isForged);
    }
}
