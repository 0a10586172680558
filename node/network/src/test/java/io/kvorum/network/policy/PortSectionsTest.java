package io.kvorum.network.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.network.policy.AllowedTraffic.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortSectionsTest {
    private static final Peer A = new Peer.Block("10.0.0.1/32", List.of());
    private static final Peer B = new Peer.Block("10.0.0.2/32", List.of());

    private static AllowedTraffic at(String protocol, int first, int last, Peer peer) {
        return new AllowedTraffic(Optional.of(new Ports(protocol, first, last)), List.of(peer));
    }

    @Test
    void portRangesAreSplitWhereThePeersChange() {
        assertThat(sections("tcp", List.of(at("tcp", 80, 90, A), at("tcp", 85, 85, B), at("udp", 53, 53, B))))
                .containsExactly(
                        new PortSections.Section(new Ports("tcp", 80, 84), List.of(A)),
                        new PortSections.Section(new Ports("tcp", 85, 85), List.of(A, B)),
                        new PortSections.Section(new Ports("tcp", 86, 90), List.of(A)));
    }

    @Test
    void aPeerAllowedOnAllPortsNeedsNoSection() {
        assertThat(sections("tcp", List.of(new AllowedTraffic(Optional.empty(), List.of(A)), at("tcp", 80, 80, A))))
                .isEmpty();
    }

    /** Compares with evaluating each port separately. */
    @Test
    void eachPortHasThePeersOfAllItsRules() {
        var random = new Random(3);
        for (int round = 0; round < 300; round++) {
            List<AllowedTraffic> allowances = new ArrayList<>();
            for (int i = random.nextInt(8); i > 0; i--) {
                int first = random.nextInt(12);
                Peer peer = new Peer.Block("10.0.0." + random.nextInt(4) + "/32", List.of());
                allowances.add(
                        random.nextInt(8) == 0
                                ? new AllowedTraffic(Optional.empty(), List.of(peer))
                                : at("tcp", first, first + random.nextInt(6), peer));
            }
            List<PortSections.Section> sections = sections("tcp", allowances);
            List<Peer> everywhere = PortSections.everywhere(allowances);

            for (int port : IntStream.range(0, 20).toArray()) {
                Set<Peer> wanted = allowances.stream()
                        .filter(each ->
                                each.ports().stream().allMatch(ports -> ports.first() <= port && port <= ports.last()))
                        .flatMap(each -> each.peers().stream())
                        .collect(Collectors.toSet());
                List<Peer> found = sections.stream()
                        .filter(each -> each.ports().first() <= port
                                && port <= each.ports().last())
                        .map(PortSections.Section::peers)
                        .findFirst()
                        .orElse(everywhere);
                assertThat(found).as("port " + port + " of " + allowances).containsExactlyInAnyOrderElementsOf(wanted);
            }
        }
    }

    private static List<PortSections.Section> sections(String protocol, List<AllowedTraffic> allowances) {
        return PortSections.of(protocol, allowances, new RuleBudget(RuleBudget.PER_NAMESPACE));
    }
}
