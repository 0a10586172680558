package io.kvorum.kubelet.desired;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PodResourcesTest {
    private static final long MI = 1L << 20;
    private static final Container UNLIMITED =
            new ContainerBuilder().withName("b").build();

    @Test
    void podHasALimitOnlyIfEveryContainerHasOne() {
        assertThat(total(container("100m", "200m", "64Mi"), container("100m", "300m", "64Mi")))
                .isEqualTo(new ResourceAmounts(200, 500, 128 * MI, 128 * MI));
        assertThat(total(container("100m", "200m", "64Mi"), UNLIMITED))
                .isEqualTo(new ResourceAmounts(100, 0, 64 * MI, 0));
    }

    @Test
    void podLevelLimitsApplyToThePodCgroupAndContainersWithoutLimits() {
        Pod pod = pod(container("100m", "200m", "64Mi"), UNLIMITED);
        pod.getSpec().setResources(resources("500m", "1", "256Mi"));
        PodResources resources = new PodResources(pod);

        assertThat(resources.total()).isEqualTo(new ResourceAmounts(500, 1000, 256 * MI, 256 * MI));
        assertThat(resources.of(UNLIMITED)).isEqualTo(new ResourceAmounts(1000, 1000, 0, 256 * MI));
        assertThat(resources.of(pod.getSpec().getContainers().getFirst()).memoryLimit())
                .isEqualTo(64 * MI);
        assertThat(QosClass.of(pod)).isEqualTo(QosClass.BURSTABLE);

        pod.getSpec().setResources(resources("1", "1", "256Mi"));
        assertThat(QosClass.of(pod)).isEqualTo(QosClass.GUARANTEED);
    }

    @Test
    void containersShareTheOomProtectionOfExtraPodLevelRequests() {
        Pod pod = pod(container("100m", "200m", "64Mi"), UNLIMITED);
        pod.getSpec().setResources(resources("500m", "1", "256Mi"));
        PodResources resources = new PodResources(pod);

        assertThat(resources.memoryRequestOf(pod.getSpec().getContainers().getFirst()))
                .isEqualTo(160 * MI);
        assertThat(resources.memoryRequestOf(UNLIMITED)).isEqualTo(96 * MI);
    }

    @Test
    void runtimeOverheadIsAddedToThePodLimits() {
        Pod pod = pod(container("100m", "200m", "64Mi"));
        pod.getSpec().setOverhead(Map.of("cpu", new Quantity("50m"), "memory", new Quantity("32Mi")));
        assertThat(new PodResources(pod).total()).isEqualTo(new ResourceAmounts(150, 250, 96 * MI, 96 * MI));

        pod.getSpec().setContainers(java.util.List.of(UNLIMITED));
        assertThat(new PodResources(pod).total()).isEqualTo(new ResourceAmounts(50, 0, 32 * MI, 0));
    }

    private static ResourceAmounts total(Container... containers) {
        return new PodResources(pod(containers)).total();
    }

    private static Container container(String cpuRequest, String cpuLimit, String memory) {
        return new ContainerBuilder()
                .withName("a")
                .withResources(resources(cpuRequest, cpuLimit, memory))
                .build();
    }

    private static ResourceRequirements resources(String cpuRequest, String cpuLimit, String memory) {
        return new ResourceRequirementsBuilder()
                .addToRequests("cpu", new Quantity(cpuRequest))
                .addToLimits("cpu", new Quantity(cpuLimit))
                .addToRequests("memory", new Quantity(memory))
                .addToLimits("memory", new Quantity(memory))
                .build();
    }

    private static Pod pod(Container... containers) {
        return new PodBuilder()
                .withNewSpec()
                .withContainers(containers)
                .endSpec()
                .build();
    }
}
