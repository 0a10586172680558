package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.WireMessage;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a driver says of this node.
 *
 * @param id how the driver calls the node
 * @param mostVolumes how many of its volumes the node can have at a time, if there is a limit
 * @param topology where the node is, as far as it matters for which volumes it reaches
 */
public record NodeInfo(String id, Optional<Integer> mostVolumes, SortedMap<String, String> topology) {
    public NodeInfo {
        topology = Collections.unmodifiableSortedMap(new TreeMap<>(topology));
    }

    static NodeInfo of(WireMessage answer) {
        return new NodeInfo(
                answer.text(1),
                Optional.of(answer.number(2)).filter(count -> count > 0).map(count ->
                        (int) Math.min(count, Integer.MAX_VALUE)),
                answer.message(3).map(topology -> topology.map(1)).orElseGet(TreeMap::new));
    }
}
