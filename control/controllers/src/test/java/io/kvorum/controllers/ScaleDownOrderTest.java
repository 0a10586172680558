package io.kvorum.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScaleDownOrderTest {
    private static Pod pod(String name, String restartPolicy, int restarts) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addNewInitContainer()
                .withName("init")
                .withRestartPolicy(restartPolicy)
                .endInitContainer()
                .endSpec()
                .withNewStatus()
                .addNewInitContainerStatus()
                .withName("init")
                .withRestartCount(restarts)
                .endInitContainerStatus()
                .endStatus()
                .build();
    }

    @Test
    void restartsOfSidecarsCountAndThoseOfOtherInitContainersDoNot() {
        List<Pod> pods = List.of(pod("a", "Never", 9), pod("b", "Always", 1));
        assertThat(ScaleDownOrder.leastWantedFirst(pods, List.of())).isEqualTo(pods.reversed());
    }
}
