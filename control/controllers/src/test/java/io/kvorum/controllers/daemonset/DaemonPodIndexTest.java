package io.kvorum.controllers.daemonset;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.controllers.MinReady;
import io.kvorum.controllers.TemplateHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DaemonPodIndexTest {
    private static final MinReady AT_ONCE = new MinReady(Duration.ZERO, Instant.EPOCH);

    @Test
    void incrementalPerNodeUpdatesMatchTheStateOfAllNodes() {
        Random random = new Random(33);
        DaemonPodIndex coverage = new DaemonPodIndex("1");
        Map<String, NodePods> nodes = new TreeMap<>();
        for (int step = 0; step < 1000; step++) {
            List<Pod> pods =
                    Stream.generate(() -> pod(random)).limit(random.nextInt(3)).toList();
            NodePods node = new NodePods(
                    "n" + random.nextInt(6),
                    List.of(NodePods.Fit.values()).get(random.nextInt(4)),
                    pods,
                    "h0",
                    AT_ONCE);
            nodes.put(node.name(), node);
            coverage.put(node);

            List<RollingUpdate.Place> places = nodes.values().stream()
                    .filter(each -> each.fit() == NodePods.Fit.SHOULD_RUN)
                    .map(NodePods::place)
                    .toList();
            String at = "seed 33, step " + step;
            assertThat(coverage.total())
                    .as(at)
                    .isEqualTo(nodes.values().stream()
                            .map(NodePods::counts)
                            .reduce(DaemonPodIndex.Counts.NONE, (sum, each) -> sum.plus(each, 1)));
            assertThat(coverage.hasPodsOf("h1"))
                    .as(at)
                    .isEqualTo(nodes.values().stream()
                            .anyMatch(each -> each.hashes().contains("h1")));
            assertThat(RollingUpdate.replacing(coverage.unfinished(), 2))
                    .as(at)
                    .isEqualTo(RollingUpdate.replacing(places, 2));
            assertThat(RollingUpdate.surging(coverage.unfinished(), 2))
                    .as(at)
                    .isEqualTo(RollingUpdate.surging(places, 2));
        }
    }

    private static Pod pod(Random random) {
        return new PodBuilder()
                .withNewMetadata()
                .addToLabels(TemplateHistory.HASH_LABEL, "h" + random.nextInt(3))
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(random.nextBoolean() ? "True" : "False")
                .endCondition()
                .endStatus()
                .build();
    }
}
