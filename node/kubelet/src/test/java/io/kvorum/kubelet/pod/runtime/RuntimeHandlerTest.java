package io.kvorum.kubelet.pod.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.pod.state.PodFixture;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import org.junit.jupiter.api.Test;

class RuntimeHandlerTest {
    private final FakeClusterObjects objects = new FakeClusterObjects();

    private static Pod ofClass(String name) {
        Pod pod = new PodFixture().main("main").pod();
        pod.getSpec().setRuntimeClassName(name);
        return pod;
    }

    @Test
    void podUsesTheHandlerOfItsRuntimeClass() {
        objects.runtimeHandlers.put("gpu", "nvidia");

        assertThat(RuntimeHandler.of(ofClass("gpu"), objects)).isEqualTo("nvidia");
        assertThat(RuntimeHandler.of(new PodFixture().main("main").pod(), objects))
                .isEmpty();
    }

    @Test
    void aPodWithAMissingRuntimeClassDoesNotUseTheDefaultRuntime() {
        assertThatThrownBy(() -> RuntimeHandler.of(ofClass("gone"), objects))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("RuntimeClass \"gone\" not found");
    }
}
