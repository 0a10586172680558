package io.kvorum.kubelet.desired;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerEnvironmentTest {
    @Test
    void aVariableMayComeFromAFile() {
        Container container = new ContainerBuilder()
                .addNewEnv()
                .withName("A")
                .withNewValueFrom()
                .withNewFileKeyRef("a", false, "env", "shared")
                .endValueFrom()
                .endEnv()
                .addNewEnv()
                .withName("B")
                .withValue("of $(A)")
                .endEnv()
                .build();
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();

        assertThat(new ContainerEnvironment(new FakeClusterObjects())
                        .of(
                                container,
                                new PodFields(pod, List.of("192.0.2.1"), List.of(), 1000, 1000, 0),
                                selector -> Optional.of(selector.getPath())))
                .containsEntry("A", "env")
                .containsEntry("B", "of env");
    }

    @ParameterizedTest
    @CsvSource({"$(V)$(V), 28, 128 KiB", "$(V), 100000, 4096 KiB"})
    void expansionOverTheBudgetFailsTheContainer(String value, int repeats, String limit) {
        List<EnvVar> variables = new ArrayList<>(List.of(new EnvVar("V", "x".repeat(100), null)));
        variables.addAll(Collections.nCopies(repeats, new EnvVar("V", value, null)));
        Container container = new Container();
        container.setEnv(variables);
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();

        assertThatThrownBy(() -> new ContainerEnvironment(new FakeClusterObjects())
                        .of(
                                container,
                                new PodFields(pod, List.of("192.0.2.1"), List.of(), 1000, 1000, 0),
                                _ -> Optional.empty()))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("longer than " + limit);
    }
}
