package io.kvorum.controllers.nodelifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.kvorum.model.IpNetwork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PodCidrsTest {

    @Test
    void allocatesTheLowestSubnetThatOverlapsNoOther() {
        IpNetwork range = IpNetwork.parse("10.42.0.0/20");
        PodCidrs cidrs = new PodCidrs(List.of(range.toString()), 24, 64);
        Map<String, IpNetwork> taken = new HashMap<>();
        Random random = new Random(33);
        for (int step = 0; step < 2000; step++) {
            String node = "n" + random.nextInt(24);
            if (taken.remove(node) != null) {
                cidrs.release(node);
            } else if (random.nextInt(4) == 0) {
                String given = "10.42.%d.0/%d".formatted(random.nextInt(20), 19 + random.nextInt(9));
                taken.put(node, IpNetwork.parse(given));
                cidrs.occupy(node, List.of(given));
            } else {
                Optional<IpNetwork> lowest = IntStream.range(0, 16)
                        .mapToObj(number -> range.subnet(number, 24))
                        .filter(part -> taken.values().stream()
                                .noneMatch(other -> other.contains(part) || part.contains(other)))
                        .findFirst();
                assertThat(cidrs.allocate(node))
                        .as("seed 33, step %d", step)
                        .isEqualTo(lowest.map(IpNetwork::toString).stream().toList());
                lowest.ifPresent(part -> taken.put(node, part));
            }
        }
    }

    @Test
    void dualStackNodeGetsBothCidrsOrNone() {
        PodCidrs cidrs = new PodCidrs(List.of("10.42.0.0/24", "fd00::/56"), 24, 64);

        assertThat(cidrs.allocate("first")).containsExactly("10.42.0.0/24", "fd00::/64");
        assertThat(cidrs.allocate("second")).isEmpty();
        assertThat(cidrs.allocate("first")).containsExactly("10.42.0.0/24", "fd00::/64");
        cidrs.release("first");
        assertThat(cidrs.allocate("second")).containsExactly("10.42.0.0/24", "fd00::/64");
    }

    @Test
    void anExistingNodeGetsOneCidrOfAnAddedFamilyOutsideTheServiceRange() {
        PodCidrs cidrs = new PodCidrs(List.of("10.42.0.0/16", "fd00::/56"), 24, 64).without(List.of("fd00::/112"));
        List<String> present = List.of("10.42.7.0/24");

        for (int attempt = 0; attempt < 2; attempt++) {
            cidrs.occupy("old", present);
            assertThat(cidrs.addFamily("old", present)).containsExactly("10.42.7.0/24", "fd00:0:0:1::/64");
        }
        assertThat(cidrs.allocate("new")).containsExactly("10.42.0.0/24", "fd00:0:0:2::/64");
    }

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

    @Test
    void anInvalidPodCidrDoesNotExhaustTheClusterCidr() {
        PodCidrs cidrs = new PodCidrs(List.of("10.42.0.0/23"), 24, 64);
        List<Node> nodes = List.of(node("a", "10.42.0.0/24"), node("b", "10.42.0.0/23"), node("c", "10.0.0.0/8"));
        nodes.forEach(node -> cidrs.occupy(
                node.getMetadata().getName(), List.of(node.getSpec().getPodCIDR())));

        assertThat(cidrs.allocate("d")).isEmpty();
        assertThat(cidrs.reclaimAndAllocate("d", nodes)).containsExactly("10.42.1.0/24");
        assertThat(cidrs.reclaimAndAllocate("e", nodes)).isEmpty();
    }
}
