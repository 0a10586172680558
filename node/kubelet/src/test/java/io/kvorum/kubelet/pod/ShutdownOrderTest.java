package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.kubelet.config.ShutdownSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShutdownOrderTest {
    private static final ShutdownOrder DEFAULT = new ShutdownOrder(ShutdownSettings.DEFAULT);
    private static final ShutdownOrder CONFIGURED =
            new ShutdownOrder(ShutdownSettings.of(Duration.ofSeconds(60), Duration.ofSeconds(15)));

    private static Pod pod(int priority, String restartPolicy) {
        return new PodBuilder()
                .withNewMetadata()
                .endMetadata()
                .withNewSpec()
                .withPriority(priority)
                .withRestartPolicy(restartPolicy)
                .endSpec()
                .build();
    }

    private static List<String> order(ShutdownOrder order) {
        return order
                .of(Stream.of(2_000_001_000, 100, 0, -5, 0)
                        .map(priority -> pod(priority, "Always"))
                        .toList())
                .stream()
                .map(period -> period.time().toSeconds() + " s "
                        + period.phases().stream()
                                .map(phase -> phase.stream()
                                        .map(pod -> pod.getSpec().getPriority())
                                        .toList())
                                .toList())
                .toList();
    }

    @Test
    void byDefaultEachPriorityStopsAfterTheLowerOnes() {
        assertThat(order(DEFAULT)).containsExactly("20 s [[-5], [0, 0], [100]]", "10 s [[2000001000]]");
    }

    @Test
    void podsOfAConfiguredPeriodStopTogether() {
        assertThat(order(CONFIGURED)).containsExactly("45 s [[100, 0, -5, 0]]", "15 s [[2000001000]]");
    }

    @Test
    void podsThatAlwaysRestartFailOnlyIfShutdownIsConfigured() {
        assertThat(DEFAULT.fails(pod(0, "Always"))).isFalse();
        assertThat(DEFAULT.fails(pod(0, "OnFailure"))).isTrue();
        assertThat(CONFIGURED.fails(pod(0, "Always"))).isTrue();
    }

    @Test
    void staticPodsNeverFail() {
        Pod pod = pod(0, "Never");
        pod.getMetadata().setAnnotations(Map.of("kubernetes.io/config.source", "file"));

        assertThat(CONFIGURED.fails(pod)).isFalse();
    }
}
