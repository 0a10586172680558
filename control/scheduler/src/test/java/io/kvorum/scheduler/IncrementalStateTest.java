package io.kvorum.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.scheduler.placement.DisruptionBudgets;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.placement.Preemption;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.DomainCounts;
import io.kvorum.scheduler.state.NodeScope;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.PodSelector;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IncrementalStateTest {
    private static final int SEEDS = 10;
    private static final int STEPS = 200;

    @Test
    void decisionsEqualThoseOfAStateBuiltFromScratch() {
        Set<Class<?>> outcomes = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            RandomCluster cluster = new RandomCluster(seed);
            ClusterState state = Sample.cluster();
            List<Pod> probes = Stream.generate(cluster::pendingPod).limit(6).toList();
            for (int step = 0; step < STEPS; step++) {
                cluster.change(state);
                Pod pod = probes.get(step % probes.size());
                List<Object> decision = decide(pod, state);
                assertThat(decision).as("seed %d, step %d", seed, step).isEqualTo(decide(pod, cluster.fromScratch()));
                outcomes.add(decision.getFirst().getClass());
            }
        }
        assertThat(outcomes).containsExactlyInAnyOrder(Placement.class.getPermittedSubclasses());
    }

    @Test
    void countsPerDomainEqualAScanOfAllPods() {
        for (int seed = 0; seed < SEEDS; seed++) {
            RandomCluster cluster = new RandomCluster(seed);
            ClusterState state = Sample.cluster();
            for (int step = 0; step < STEPS; step++) {
                cluster.change(state);
                for (String key : RandomCluster.TOPOLOGY_KEYS) {
                    Map<String, Integer> expected = scan(cluster, key);
                    DomainCounts counts =
                            state.count(PodSelector.of("default", Map.of("app", "x")), key, NodeScope.ALL);
                    Map<String, Integer> actual =
                            expected.keySet().stream().collect(Collectors.toMap(domain -> domain, counts::of));
                    assertThat(actual).as("seed %d, step %d", seed, step).isEqualTo(expected);
                    assertThat(counts.least(state.nodes().domainCount(key, NodeScope.ALL)))
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(expected.values().stream()
                                    .min(Integer::compare)
                                    .orElse(0));
                }
            }
        }
    }

    private static Map<String, Integer> scan(RandomCluster cluster, String key) {
        Map<String, Integer> counts = new TreeMap<>();
        cluster.nodes.forEach((name, node) -> {
            long pods = cluster.pods.values().stream()
                    .filter(pod -> name.equals(pod.getSpec().getNodeName())
                            && pod.getMetadata().getNamespace().equals("default")
                            && pod.getMetadata().getLabels().get("app").equals("x"))
                    .count();
            Optional.ofNullable(node.getMetadata().getLabels().get(key))
                    .ifPresent(domain -> counts.merge(domain, (int) pods, Integer::sum));
        });
        return counts;
    }

    private static List<Object> decide(Pod pod, ClusterState state) {
        Placement placement = Sample.choose(pod, state);
        if (!(placement instanceof Placement.Nowhere)) {
            return List.of(placement);
        }
        Optional<List<String>> victims = Sample.preempt(PodInfo.of(pod), state, DisruptionBudgets.NONE)
                .map(choice -> choice.victims().stream().map(PodInfo::uid).toList());
        return List.of(placement, victims, Preemption.explain(PodInfo.of(pod), state));
    }
}
