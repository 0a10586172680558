package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.kvorum.kubelet.pod.state.Action;
import io.kvorum.kubelet.pod.state.ContainerRecord;
import io.kvorum.kubelet.pod.state.PodEvents;
import io.kvorum.kubelet.pod.state.PodFixture;
import io.kvorum.kubelet.pod.state.PodStatusGenerator;
import io.kvorum.kubelet.pod.state.ResizeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodResizeTest {
    private static final long GI = 1L << 30;

    private final List<String> told = new ArrayList<>();
    private final NodeAllocations node = new NodeAllocations(2000, 4 * GI);
    private final PodEvents events = new PodEvents() {
        @Override
        public void normal(Pod pod, Optional<String> container, String reason, String message) {
            told.add(reason);
        }

        @Override
        public void warning(Pod pod, Optional<String> container, String reason, String message) {
            told.add(reason);
        }
    };

    private static ResourceRequirements resources(String cpu, String memory) {
        return new ResourceRequirementsBuilder()
                .addToRequests("cpu", new Quantity(cpu))
                .addToLimits("memory", new Quantity(memory))
                .build();
    }

    private static Container container(String cpu, String memory) {
        return new ContainerBuilder(PodFixture.container("a"))
                .withResources(resources(cpu, memory))
                .build();
    }

    private static Pod pod(String uid, String cpu, String memory) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(uid)
                .withUid(uid)
                .endMetadata()
                .withNewSpec()
                .withContainers(container(cpu, memory))
                .endSpec()
                .build();
    }

    private PodResize begin(Pod pod) {
        return new PodResize(node, events, pod);
    }

    private static Optional<String> reason(PodResize resize) {
        return resize.state().pending().map(ResizeState.Pending::reason);
    }

    @Test
    void aResizeIsAllocatedAsSoonAsItFits() {
        PodResize other = begin(pod("other", "1500m", "1Gi"));
        PodResize resize = begin(pod("u", "100m", "1Gi"));
        node.allCounted();
        Pod wanted = pod("u", "1000m", "1Gi");

        assertThat(resize.allocate(wanted)).isEqualTo(pod("u", "100m", "1Gi"));
        assertThat(reason(resize)).contains("Deferred");

        other.release();
        assertThat(resize.allocate(wanted)).isEqualTo(wanted);
        assertThat(reason(resize)).isEmpty();
        assertThat(told).containsExactly("ResizeDeferred", "ResizeStarted");
    }

    @Test
    void resizeBeyondNodeCapacityIsInfeasibleUntilReduced() {
        PodResize resize = begin(pod("u", "100m", "1Gi"));
        node.allCounted();

        assertThat(resize.allocate(pod("u", "100m", "5Gi"))).isEqualTo(pod("u", "100m", "1Gi"));
        assertThat(reason(resize)).contains("Infeasible");

        resize.allocate(pod("u", "100m", "1Gi"));
        assertThat(reason(resize)).isEmpty();
    }

    @Test
    void resourcesAreNotIncreasedUntilAllPodsOfTheNodeAreCounted() {
        PodResize resize = begin(pod("u", "200m", "1Gi"));

        resize.allocate(pod("u", "300m", "1Gi"));
        assertThat(reason(resize)).contains("Deferred");

        resize.allocate(pod("u", "100m", "1Gi"));
        assertThat(reason(resize)).isEmpty();
    }

    @Test
    void aRestartedKubeletResumesFromThePodsStatus() {
        Pod resizedMeanwhile = new PodBuilder(pod("u", "1000m", "1Gi"))
                .withNewStatus()
                .addNewContainerStatus()
                .withName("a")
                .withResources(resources("100m", "1Gi"))
                .endContainerStatus()
                .endStatus()
                .build();
        PodResize resize = begin(resizedMeanwhile);
        node.allCounted();

        resize.allocate(resizedMeanwhile);

        assertThat(told).containsExactly("ResizeStarted");
    }

    private static PodFixture running(Container container, ResourceRequirements given) {
        PodFixture pod = new PodFixture().main(container).sandbox(0, true).running("a", 0);
        pod.notes.put("a", ContainerRecord.EMPTY.launched("a-0", Duration.ZERO, true, true));
        return pod.resize(new ResizeState(Optional.empty(), Map.of("a-0", given), Optional.empty()));
    }

    @Test
    void aRunningContainerIsResizedInPlace() {
        PodFixture pod = running(container("200m", "1Gi"), resources("100m", "1Gi"));

        assertThat(pod.plan().actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.ResizeContainers.class,
                        resize -> assertThat(resize.containers()).hasSize(1));
        assertThat(running(container("0.2", "1024Mi"), resources("200m", "1Gi"))
                        .plan()
                        .actions())
                .isEmpty();
    }

    @Test
    void aContainerIsRestartedIfItsResizePolicyRequiresIt() {
        Container careful = new ContainerBuilder(container("200m", "1Gi"))
                .addNewResizePolicy("memory", "RestartContainer")
                .build();

        assertThat(running(careful, resources("200m", "2Gi")).plan().actions())
                .singleElement()
                .isInstanceOf(Action.ReplaceContainer.class);
        assertThat(running(careful, resources("100m", "1Gi")).plan().actions())
                .singleElement()
                .isInstanceOf(Action.ResizeContainers.class);
    }

    @Test
    void aResizeThatFailedIsTriedAgainLater() {
        PodFixture pod = running(container("200m", "1Gi"), resources("100m", "1Gi"));
        ResizeState state = pod.situation().resize();
        pod.resize(new ResizeState(
                state.pending(),
                state.actuated(),
                Optional.of(new ResizeState.Failure("too much in use", PodFixture.NOW.plusSeconds(9)))));

        assertThat(pod.plan().actions()).isEmpty();
        assertThat(pod.plan().wakeAt()).contains(PodFixture.NOW.plusSeconds(9));
        PodCondition condition = condition(pod, "PodResizeInProgress");
        assertThat(condition.getReason()).isEqualTo("Error");
        assertThat(condition.getMessage()).isEqualTo("too much in use");
    }

    private static PodCondition condition(PodFixture pod, String type) {
        return status(pod).getConditions().stream()
                .filter(each -> each.getType().equals(type))
                .findFirst()
                .orElseThrow();
    }

    private static PodStatus status(PodFixture pod) {
        return new PodStatusGenerator(pod.situation(), PodFixture.HOST, Optional.empty()).compute();
    }

    @Test
    void theStatusReportsAllocatedAndActualResources() {
        PodFixture pod = running(container("200m", "1Gi"), resources("100m", "1Gi"));

        var container = status(pod).getContainerStatuses().getFirst();

        assertThat(container.getAllocatedResources()).containsEntry("cpu", new Quantity("200m"));
        assertThat(container.getResources()).isEqualTo(resources("100m", "1Gi"));
        assertThat(condition(pod, "PodResizeInProgress").getStatus()).isEqualTo("True");

        pod.resize(new ResizeState(
                Optional.of(new ResizeState.Pending("Deferred", "no room")), Map.of(), Optional.empty()));
        assertThat(condition(pod, "PodResizePending").getReason()).isEqualTo("Deferred");
        assertThat(status(pod).getConditions())
                .extracting(PodCondition::getType)
                .doesNotContain("PodResizeInProgress");
    }

    @Test
    void anEventListsTheResourcesOfEachContainer() {
        Pod pod = new PodFixture().main("a").pod();
        pod.getSpec()
                .getContainers()
                .getFirst()
                .setResources(new ResourceRequirementsBuilder()
                        .addToRequests("cpu", new Quantity("20m"))
                        .build());

        assertThat(ResizeMessage.of("completed", pod, ""))
                .isEqualTo(
                        "Pod resize completed: {\"containers\":[{\"name\":\"a\",\"resources\":{\"requests\":{\"cpu\":\"20m\"}}}]}");
    }
}
