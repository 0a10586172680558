package io.kvorum.scheduler.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The distinct affinity terms of all placed pods, each with the domains of the pods that declare it. Not thread-safe. */
public final class PlacedTerms {
    /** A term and the number of placed pods per domain that declare it. */
    public record Placed(AffinityTerm term, DomainCounts owners) {}

    private final Map<AffinityTerm, SelectorIndex.Entry<Placed>> terms = new HashMap<>();
    private final SelectorIndex<Placed> bySelector = new SelectorIndex<>();

    PlacedTerms() {}

    List<Placed> selecting(PodInfo pod, Map<String, String> namespaceLabels) {
        return bySelector.matching(pod, namespaceLabels);
    }

    void count(PodInfo pod, int sign) {
        for (AffinityTerm term : AffinityTerm.of(pod)) {
            SelectorIndex.Entry<Placed> entry = terms.computeIfAbsent(
                    term, _ -> bySelector.add(term.selector(), new Placed(term, new DomainCounts())));
            DomainCounts owners = entry.item().owners;
            owners.add(pod.node().labels().get(term.topologyKey()), sign);
            if (owners.total() == 0) {
                terms.remove(term);
                bySelector.remove(entry);
            }
        }
    }
}
