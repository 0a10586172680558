package io.kvorum.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.scheduler.placement.NodeChooser;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.placement.Scoring;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.PodInfo;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ImagePlacementTest {
    private static final LabelSelector WEB = new LabelSelector(List.of(), Map.of("app", "web"));

    private final ClusterState state = Sample.cluster();
    private final NodeChooser chooser = new NodeChooser(state, new Random(7));
    private int pods;

    @Test
    void aNodeWithTheImageIsPreferredUnlessItIsMuchBusier() {
        addNodes(3, "n1");
        state.assume(PodInfo.of(Sample.pod("small", "200m")), "n1");
        assertThat(place("single", false)).isEqualTo("n1");

        state.assume(PodInfo.of(Sample.pod("large", "3")), "n1");
        assertThat(place("single", false)).isNotEqualTo("n1");
    }

    @Test
    void replicasSpreadEvenlyAlthoughOneNodeHasTheImage() {
        addNodes(3, "n1");
        Map<String, Integer> counts = new TreeMap<>(Map.of("n0", 0, "n1", 0, "n2", 0));
        for (int replica = 0; replica < 150; replica++) {
            counts.merge(place("web", false), 1, Integer::sum);
            assertThat(Collections.max(counts.values()) - Collections.min(counts.values()))
                    .isLessThanOrEqualTo(1);
        }
    }

    @Test
    void aReplacementFindsTheOnlyNodeWithItsImageUnlessItIsFull() {
        addNodes(350, "n99");
        state.assume(PodInfo.of(Sample.pod("large", "3990m")), "n99");

        assertThat(place("web", true)).isEqualTo("n99");
        assertThat(place("web", true)).isNotEqualTo("n99");
    }

    private void addNodes(int count, String holder) {
        for (int number = 0; number < count; number++) {
            Node node = Sample.node("n" + number, "4", "64Gi");
            String image = node.getMetadata().getName().equals(holder) ? "image:1" : "other:1";
            state.put(Sample.withImage(node, image));
        }
    }

    private String place(String app, boolean isReplacement) {
        Pod pod = Sample.pod(app, "10m");
        pod.getMetadata().setUid("pod-" + pods++);
        PodInfo info = PodInfo.of(pod);
        info.setReplacement(isReplacement);
        var spread = DefaultSpread.constraints(pod, List.of(), Optional.of(WEB), DefaultSpread.SYSTEM);
        String node = ((Placement.On) chooser.choose(info, spread, Scoring.DEFAULT)).node();
        state.assume(info, node);
        return node;
    }
}
