package io.kvorum.kubelet.pod.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodStatusGeneratorTest {
    @Test
    void aPodWithoutContainersYetIsPendingAndCreating() {
        PodStatus status = status(new PodFixture().main("a"));

        assertThat(status.getPhase()).isEqualTo("Pending");
        assertThat(status.getContainerStatuses()
                        .getFirst()
                        .getState()
                        .getWaiting()
                        .getReason())
                .isEqualTo("ContainerCreating");
        assertThat(condition(status, "Ready").getReason()).isEqualTo("ContainersNotReady");
        assertThat(condition(status, "Ready").getMessage()).isEqualTo("containers with unready status: [a]");
    }

    @Test
    void mainContainersWaitForInitContainersByName() {
        PodStatus status =
                status(new PodFixture().init("i").main("a").sandbox(0, true).running("i", 0));

        assertThat(status.getPhase()).isEqualTo("Pending");
        assertThat(status.getContainerStatuses()
                        .getFirst()
                        .getState()
                        .getWaiting()
                        .getReason())
                .isEqualTo("PodInitializing");
        assertThat(condition(status, "Initialized").getMessage()).isEqualTo("containers with incomplete status: [i]");
    }

    @Test
    void anEvictedPodHasFailedAndIsMarkedAsDisrupted() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).exited("a", 0, 137);
        var why = new PodStatusGenerator.Ending("Evicted", "The node was low on resource: memory.");
        PodStatus status = new PodStatusGenerator(pod.situation(), PodFixture.HOST, Optional.of(why)).compute();

        assertThat(status.getPhase()).isEqualTo("Failed");
        assertThat(status.getReason()).isEqualTo("Evicted");
        assertThat(condition(status, "DisruptionTarget").getReason()).isEqualTo("TerminationByKubelet");
        assertThat(condition(status, "DisruptionTarget").getStatus()).isEqualTo("True");
    }

    @Test
    void aReadyPodHasItsAddressAndAllConditions() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).running("a", 0);
        pod.notes.put("a", ContainerRecord.EMPTY.launched("a-0", Duration.ZERO, true, true));

        PodStatus status = status(pod);

        assertThat(status.getPhase()).isEqualTo("Running");
        assertThat(status.getPodIP()).isEqualTo("10.42.0.5");
        assertThat(status.getHostIP()).isEqualTo("10.0.0.1");
        assertThat(status.getContainerStatuses().getFirst().getContainerID()).isEqualTo("containerd://a-0");
        assertThat(status.getConditions())
                .allSatisfy(condition -> assertThat(condition.getStatus()).isEqualTo("True"));
    }

    @Test
    void aCrashingContainerShowsItsBackOffAndLastTermination() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).exited("a", 1, 3);
        pod.notes.put("a", ContainerRecord.EMPTY.launched("a-1", Duration.ofSeconds(80), true, true));

        var container = status(pod).getContainerStatuses().getFirst();

        assertThat(container.getState().getWaiting().getReason()).isEqualTo("CrashLoopBackOff");
        assertThat(container.getState().getWaiting().getMessage())
                .isEqualTo("back-off 1m20s restarting failed container=a pod=web_default(u1)");
        assertThat(container.getLastState().getTerminated().getExitCode()).isEqualTo(3);
        assertThat(container.getRestartCount()).isEqualTo(1);
        assertThat(status(pod).getPhase()).isEqualTo("Running");
    }

    @Test
    void aPodWhoseContainersAllSucceededHasSucceeded() {
        PodStatus status = status(
                new PodFixture().policy("Never").main("a").sandbox(0, true).exited("a", 0, 0));

        assertThat(status.getPhase()).isEqualTo("Succeeded");
        assertThat(status.getContainerStatuses()
                        .getFirst()
                        .getState()
                        .getTerminated()
                        .getReason())
                .isEqualTo("Completed");
        assertThat(condition(status, "Ready").getReason()).isEqualTo("PodCompleted");
    }

    @Test
    void theRuntimesTerminationReasonIsKept() {
        PodStatus status = status(new PodFixture()
                .policy("Never")
                .main("a")
                .sandbox(0, true)
                .observed("a", 0, ObservedContainer.State.EXITED, 137, "OOMKilled"));

        assertThat(status.getPhase()).isEqualTo("Failed");
        assertThat(status.getContainerStatuses()
                        .getFirst()
                        .getState()
                        .getTerminated()
                        .getReason())
                .isEqualTo("OOMKilled");
    }

    @Test
    void aPodTerminatedByTheKubeletFailsWithThatReasonOnceStopped() {
        var ending = Optional.of(new PodStatusGenerator.Ending("DeadlineExceeded", "too long"));
        PodFixture running = new PodFixture().main("a").sandbox(0, true).running("a", 0);
        assertThat(new PodStatusGenerator(running.situation(), PodFixture.HOST, ending)
                        .compute()
                        .getPhase())
                .isEqualTo("Running");
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).exited("a", 0, 0);

        PodStatus status = new PodStatusGenerator(pod.situation(), PodFixture.HOST, ending).compute();

        assertThat(status.getPhase()).isEqualTo("Failed");
        assertThat(status.getReason()).isEqualTo("DeadlineExceeded");
    }

    @Test
    void aPodThatIsOnlyStoppedForARebootDoesNotComplete() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).exited("a", 0, 0);
        assertThat(status(pod.intent(new DesiredState.Finish(Duration.ZERO, PodFixture.NOW)))
                        .getPhase())
                .isEqualTo("Running");
        assertThat(status(pod.intent(new DesiredState.Delete(Duration.ZERO, PodFixture.NOW)))
                        .getPhase())
                .isEqualTo("Succeeded");
    }

    @Test
    void aContainerThatRestartsAgainstItsPolicyIsNotReportedAsTerminated() {
        PodFixture pod =
                new PodFixture().policy("Never").main("a").sandbox(0, true).exited("a", 0, 0);
        pod.notes.put("a", ContainerRecord.EMPTY.withReplaced("a-0"));
        assertThat(status(pod)
                        .getContainerStatuses()
                        .getFirst()
                        .getState()
                        .getWaiting()
                        .getReason())
                .isEqualTo("ContainerCreating");
    }

    @Test
    void aConcurrentlyWrittenConditionIsKept() {
        PodCondition evicted = new PodCondition();
        evicted.setType("DisruptionTarget");
        List<PodCondition> computed = status(new PodFixture().main("a")).getConditions();
        assertThat(PodConditions.merge(computed, List.of(evicted)))
                .startsWith(evicted)
                .containsAll(computed)
                .hasSize(computed.size() + 1);
    }

    private static PodStatus status(PodFixture pod) {
        return new PodStatusGenerator(pod.situation(), PodFixture.HOST, Optional.empty()).compute();
    }

    private static PodCondition condition(PodStatus status, String type) {
        return status.getConditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void evictionForExceedingThePodsOwnLimitIsNotADisruption() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).exited("a", 0, 137);
        var why =
                new PodStatusGenerator.Ending("Evicted", "Usage of EmptyDir volume \"v\" exceeds the limit \"1Mi\". ");

        assertThat(new PodStatusGenerator(pod.situation(), PodFixture.HOST, Optional.of(why))
                        .compute()
                        .getConditions())
                .extracting(PodCondition::getType)
                .doesNotContain("DisruptionTarget");
    }

    @Test
    void theUserThatTheRuntimeReportsIsInTheStatus() {
        var user = status(new PodFixture().main("a").sandbox(0, true).running("a", 0))
                .getContainerStatuses()
                .getFirst()
                .getUser()
                .getLinux();

        assertThat(List.of(user.getUid(), user.getGid())).containsExactly(1000L, 2000L);
        assertThat(user.getSupplementalGroups()).containsExactly(3000L);
    }
}
