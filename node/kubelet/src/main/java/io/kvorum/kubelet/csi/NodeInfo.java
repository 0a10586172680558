package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.WireMessage;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a driver's NodeGetInfo call.
 *
 * @param id the driver's ID for the node
 * @param maxVolumes the maximum number of its volumes on the node, if there is a limit
 * @param topology the labels that determine which volumes the node can access
 */
public record NodeInfo(String id, Optional<Integer> maxVolumes, SortedMap<String, String> topology) {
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
