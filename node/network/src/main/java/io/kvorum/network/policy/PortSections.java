package io.kvorum.network.policy;

import io.kvorum.network.policy.AllowedTraffic.Ports;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Splits one protocol's port ranges where the peers change, so that one lookup of a port finds all allowed peers. Pure.
 *
 * <pre>
 *   80-90 from A, 85 from B   becomes   80-84 A, 85 A and B, 86-90 A
 * </pre>
 */
final class PortSections {
    record Section(Ports ports, List<Peer> peers) {}

    private PortSections() {}

    /** Returns the port sections of one protocol. Omits a section if all its peers are already allowed on all ports. */
    static List<Section> of(String protocol, List<AllowedTraffic> allowances, RuleBudget budget) {
        List<Rule> rules = allowances.stream()
                .flatMap(each -> each.ports().stream().map(ports -> new Rule(ports, each.peers())))
                .filter(rule -> rule.ports().protocol().equals(protocol))
                .sorted(Comparator.comparingInt(rule -> rule.ports().first()))
                .toList();
        int[] cuts = rules.stream()
                .flatMapToInt(
                        rule -> IntStream.of(rule.ports().first(), rule.ports().last() + 1))
                .sorted()
                .distinct()
                .toArray();
        List<Peer> everywhere = everywhere(allowances);
        List<Section> sections = new ArrayList<>();
        List<Rule> open = new ArrayList<>();
        int next = 0;
        for (int i = 0; i + 1 < cuts.length; i++) {
            int first = cuts[i];
            open.removeIf(rule -> rule.ports().last() < first);
            for (; next < rules.size() && rules.get(next).ports().first() == first; next++) {
                open.add(rules.get(next));
            }
            budget.charge(RuleBudget.entries(everywhere)
                    + open.stream()
                            .mapToLong(rule -> RuleBudget.entries(rule.peers()))
                            .sum());
            add(sections, new Ports(protocol, first, cuts[i + 1] - 1), open, everywhere);
        }
        return sections;
    }

    private record Rule(Ports ports, List<Peer> peers) {}

    private static void add(List<Section> sections, Ports ports, List<Rule> rules, List<Peer> everywhere) {
        List<Peer> peers = Stream.concat(everywhere.stream(), rules.stream().flatMap(rule -> rule.peers().stream()))
                .distinct()
                .toList();
        if (peers.size() == everywhere.size()) {
            return;
        }
        Section last = sections.isEmpty() ? null : sections.getLast();
        if (last != null
                && last.ports().last() + 1 == ports.first()
                && last.peers().equals(peers)) {
            sections.removeLast();
            sections.add(new Section(new Ports(ports.protocol(), last.ports().first(), ports.last()), peers));
        } else {
            sections.add(new Section(ports, peers));
        }
    }

    /** The peers that are allowed on all ports and protocols. */
    static List<Peer> everywhere(List<AllowedTraffic> allowances) {
        return allowances.stream()
                .filter(each -> each.ports().isEmpty())
                .flatMap(each -> each.peers().stream())
                .distinct()
                .toList();
    }
}
