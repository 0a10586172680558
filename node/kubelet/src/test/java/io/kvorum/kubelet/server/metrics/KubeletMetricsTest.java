package io.kvorum.kubelet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cri.CriClient;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.probe.ProbeResults;
import io.kvorum.kubelet.probe.ProbeResults.Result;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskHealth.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KubeletMetricsTest {
    private static final PodRef POD = new PodRef("default", "web", "u1");
    private static final KubeletConfig.Identity NODE = new KubeletConfig.Identity(
            "h1",
            List.of("10.0.0.1"),
            List.of(),
            "v1.36.0",
            "",
            false,
            new TreeMap<>(),
            new TreeMap<>(),
            List.of(),
            List.of(),
            List.of());

    @Test
    void probesAreCountedWhileTheirPodExists() {
        ProbeResults results = new ProbeResults();
        try (CriClient unused = new CriClient(Path.of("/nowhere"))) {
            KubeletMetrics metrics = new KubeletMetrics(
                    unused, NODE, results, new VolumeMetrics(TreeMap::new, _ -> Optional.empty()), TreeMap::new);
            results.begin(POD);
            results.count(new Result(POD, "nginx", "liveness", true));
            results.count(new Result(POD, "nginx", "liveness", true));

            assertThat(metrics.probes()).isEqualTo("""
                # HELP prober_probe_total Probes run, by container, type and result.
                # TYPE prober_probe_total counter
                prober_probe_total{container="nginx",namespace="default",pod="web",pod_uid="u1",\
                probe_type="Liveness",result="successful"} 2
                """);

            results.end(POD);
            results.count(new Result(POD, "nginx", "liveness", false));
            assertThat(metrics.probes()).isEmpty();
        }
    }

    @Test
    void backgroundTasksAreCountedWithoutTheirSubjects() {
        MetricsText text = new MetricsText();

        KubeletMetrics.backgroundTasks(
                text, List.of(worker("a", State.HEALTHY), worker("b", State.HUNG), worker("c", State.HEALTHY)));

        assertThat(text.toString()).endsWith("""
                # TYPE kvorum_background_tasks gauge
                kvorum_background_tasks{state="healthy",task="pod-worker"} 2
                kvorum_background_tasks{state="hung",task="pod-worker"} 1
                """);
    }

    private static TaskHealth worker(String pod, State state) {
        return new TaskHealth("pod-worker", pod, state, Duration.ZERO, "", Optional.empty(), Optional.empty(), false);
    }

    @Test
    void theReachabilityOfOtherNodesIsReported() {
        try (CriClient unused = new CriClient(Path.of("/nowhere"))) {
            KubeletMetrics metrics = new KubeletMetrics(
                    unused,
                    NODE,
                    new ProbeResults(),
                    new VolumeMetrics(TreeMap::new, _ -> Optional.empty()),
                    () -> new TreeMap<>(Map.of("h2", true, "h3", false)));
            MetricsText text = new MetricsText();

            metrics.otherNodes(text);

            assertThat(text.toString()).isEqualTo("""
                # HELP kvorum_node_answers 1 if another node with Service endpoints responds to this node.
                # TYPE kvorum_node_answers gauge
                kvorum_node_answers{node="h2"} 1
                kvorum_node_answers{node="h3"} 0
                """);
        }
    }
}
