package io.kvorum.kubelet.pod.state;

import static io.kvorum.kubelet.pod.state.PodFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodPlanTest {
    private static final Duration GRACE = Duration.ofSeconds(30);

    @Test
    void aNewPodGetsASandboxFirst() {
        assertThat(new PodFixture().main("a").plan().actions()).containsExactly(new Action.CreateSandbox(0));
    }

    @Test
    void aLostSandboxIsReplacedByTheNextAttempt() {
        PodPlan plan =
                new PodFixture().main("a").sandbox(2, false).exited("a", 0, 255).plan();

        assertThat(plan.actions()).containsExactly(new Action.CreateSandbox(3));
    }

    @Test
    void aCompletedContainerDoesNotRunAgainInANewSandbox() {
        PodFixture pod = new PodFixture()
                .policy("OnFailure")
                .main("done")
                .main("failed")
                .sandbox(0, false)
                .exited("done", 0, 0)
                .exited("failed", 0, 255)
                .sandbox(1, true);
        assertThat(pod.plan().actions())
                .containsExactly(new Action.StartContainer("failed", 1, "sandbox-1", Duration.ZERO));
    }

    @Test
    void allMainContainersStartTogether() {
        PodPlan plan = new PodFixture().main("a").main("b").sandbox(0, true).plan();

        assertThat(plan.actions()).containsExactly(start("a", 0, Duration.ZERO), start("b", 0, Duration.ZERO));
    }

    @Test
    void initContainersRunOneAfterTheOther() {
        PodFixture pod = new PodFixture().init("i1").init("i2").main("a").sandbox(0, true);
        assertThat(pod.plan().actions()).containsExactly(start("i1", 0, Duration.ZERO));

        pod.exited("i1", 0, 0);
        assertThat(pod.plan().actions()).containsExactly(start("i2", 0, Duration.ZERO));

        pod.exited("i2", 0, 0);
        assertThat(pod.plan().actions()).containsExactly(start("a", 0, Duration.ZERO));
    }

    @Test
    void aRunningInitContainerIsWaitedFor() {
        PodPlan plan = new PodFixture()
                .init("i")
                .main("a")
                .sandbox(0, true)
                .running("i", 0)
                .plan();

        assertThat(plan.actions()).isEmpty();
    }

    @Test
    void aSidecarMustHaveStartedBeforeTheNextContainer() {
        PodFixture pod =
                new PodFixture().sidecar("s").main("a").sandbox(0, true).running("s", 0);
        assertThat(pod.plan().actions()).isEmpty();

        pod.notes.put("s", ContainerRecord.EMPTY.launched("s-0", Duration.ZERO, true, false));
        assertThat(pod.plan().actions()).containsExactly(start("a", 0, Duration.ZERO));
    }

    @Test
    void aFailedInitContainerFailsAPodThatNeverRestarts() {
        PodPlan plan = new PodFixture()
                .policy("Never")
                .init("i")
                .main("a")
                .sandbox(0, true)
                .exited("i", 0, 1)
                .plan();

        assertThat(plan.actions())
                .containsExactly(new Action.StopSandbox("sandbox-0"))
                .noneMatch(plan::isStopBeforeRemoval);
    }

    @Test
    void theFirstExitRestartsImmediatelyAndTheSecondBacksOff() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).exited("a", 0, 1);
        assertThat(pod.plan().actions()).containsExactly(start("a", 1, Duration.ofSeconds(10)));

        pod.exited("a", 1, 1);
        pod.notes.put("a", ContainerRecord.EMPTY.launched("a-1", Duration.ofSeconds(10), true, true));
        PodPlan waiting = pod.plan();

        assertThat(waiting.actions()).isEmpty();
        assertThat(waiting.wakeAt()).contains(NOW.plusSeconds(9));
    }

    @Test
    void aSucceededContainerIsNotRestartedUnderOnFailure() {
        PodPlan plan = new PodFixture()
                .policy("OnFailure")
                .main("a")
                .main("b")
                .sandbox(0, true)
                .exited("a", 0, 0)
                .running("b", 0)
                .plan();

        assertThat(plan.actions()).isEmpty();
    }

    @Test
    void aContainerThatFailedItsProbeIsStoppedOnce() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).running("a", 0);
        ContainerRecord failed = ContainerRecord.EMPTY
                .launched("a-0", Duration.ZERO, true, true)
                .withFailure(new ContainerRecord.Failure("failed liveness probe", Optional.of(Duration.ofSeconds(3))));
        pod.notes.put("a", failed);
        assertThat(pod.plan().actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.StopContainer.class,
                        stop -> assertThat(stop.grace()).isEqualTo(Duration.ofSeconds(3)));

        pod.notes.put("a", failed.withStopping(Optional.of(new ContainerRecord.Stopping("a-0", NOW.plusSeconds(3)))));
        assertThat(pod.plan().actions()).isEmpty();
    }

    @Test
    void deletionStopsMainContainersBeforeSidecarsAndThenRemovesAll() {
        DesiredState delete = new DesiredState.Delete(GRACE, NOW);
        PodFixture both = new PodFixture()
                .intent(delete)
                .sidecar("s")
                .main("a")
                .sandbox(0, true)
                .running("s", 0)
                .running("a", 0);
        assertThat(both.plan().actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.StopContainer.class,
                        stop -> assertThat(stop.container().name()).isEqualTo("a"));

        PodFixture sidecarOnly = new PodFixture()
                .intent(delete)
                .sidecar("s")
                .main("a")
                .sandbox(0, true)
                .running("s", 0)
                .exited("a", 0, 0);
        assertThat(sidecarOnly.plan().actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.StopContainer.class,
                        stop -> assertThat(stop.container().name()).isEqualTo("s"));

        PodFixture none =
                new PodFixture().intent(delete).main("a").sandbox(0, true).exited("a", 0, 0);
        assertThat(none.plan().actions())
                .containsExactly(
                        new Action.StopSandbox("sandbox-0"),
                        new Action.RemoveSandbox("sandbox-0"),
                        new Action.TearDown(),
                        new Action.Conclude());
        assertThat(none.plan().actions())
                .filteredOn(none.plan()::isStopBeforeRemoval)
                .containsExactly(new Action.StopSandbox("sandbox-0"));
    }

    @Test
    void aShorterGracePeriodOverridesAStopInProgress() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).running("a", 0);
        pod.notes.put(
                "a",
                ContainerRecord.EMPTY.withStopping(
                        Optional.of(new ContainerRecord.Stopping("a-0", NOW.plusSeconds(25)))));

        pod.intent(new DesiredState.Delete(GRACE, NOW.minusSeconds(5)));
        assertThat(pod.plan().actions()).isEmpty();

        pod.intent(new DesiredState.Delete(Duration.ofSeconds(1), NOW));
        assertThat(pod.plan().actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.StopContainer.class,
                        stop -> assertThat(stop.grace()).isEqualTo(Duration.ofSeconds(2)));
    }

    @Test
    void kubeletRestartDoesNotResetTheDeletionGracePeriod() {
        PodPlan plan = new PodFixture()
                .intent(new DesiredState.Delete(GRACE, NOW.minusSeconds(20)))
                .main("a")
                .sandbox(0, true)
                .running("a", 0)
                .plan();

        assertThat(plan.actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.StopContainer.class,
                        stop -> assertThat(stop.grace()).isEqualTo(Duration.ofSeconds(10)));
    }

    @Test
    void postStartHookBlocksSubsequentContainers() {
        PodFixture pod = new PodFixture().mainWithPostStart("a").main("b").sandbox(0, true);
        assertThat(pod.plan().actions()).containsExactly(start("a", 0, Duration.ZERO));

        pod.running("a", 0);
        ContainerRecord launched = ContainerRecord.EMPTY.launched("a-0", Duration.ZERO, false, false);
        pod.notes.put("a", launched.withBeginning(true));
        assertThat(pod.plan().actions()).isEmpty();

        pod.notes.put("a", launched.withBeginning(false));
        assertThat(pod.plan().actions()).containsExactly(start("b", 0, Duration.ZERO));
    }

    @Test
    void ephemeralContainerStartsOnceInARunningPodAndIsNeverRestarted() {
        PodFixture pod =
                new PodFixture().main("a").debugger("d").sandbox(0, true).running("a", 0);
        assertThat(pod.plan().actions()).containsExactly(start("d", 0, Duration.ZERO));

        pod.exited("d", 0, 1);
        assertThat(pod.plan().actions()).isEmpty();
        assertThat(PodPhase.of(pod.situation())).isEqualTo(PodPhase.RUNNING);
    }

    @Test
    void aContainerCreatedButNeverStartedIsRecreated() {
        PodPlan plan = new PodFixture()
                .main("a")
                .sandbox(0, true)
                .observed("a", 0, ObservedContainer.State.CREATED, 0, "")
                .plan();

        assertThat(plan.actions()).hasSize(2).last().isEqualTo(start("a", 0, Duration.ZERO));
        assertThat(plan.actions().getFirst()).isInstanceOf(Action.RemoveContainer.class);
    }

    @Test
    void onlyOneExitedContainerIsKeptBesidesTheNewest() {
        PodPlan plan = new PodFixture()
                .main("a")
                .sandbox(0, true)
                .exited("a", 0, 1)
                .exited("a", 1, 1)
                .running("a", 2)
                .plan();

        assertThat(plan.actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.RemoveContainer.class,
                        remove -> assertThat(remove.container().attempt()).isZero());
    }

    @Test
    void anEvictedPodIsClearedFromDiskOnceItsFinalStatusIsStored() {
        PodFixture ended = new PodFixture()
                .intent(new DesiredState.Evict(GRACE, NOW))
                .main("a")
                .sandbox(0, false)
                .exited("a", 0, 137);
        PodPlan.Situation untold = ended.situation();
        assertThat(PodPlan.of(untold).actions()).isEmpty();

        Pod stillRunning =
                failed(ended, new ContainerStateBuilder().withNewRunning().endRunning());
        assertThat(PodPlan.of(of(stillRunning, untold)).actions()).isEmpty();

        Pod told = failed(ended, new ContainerStateBuilder().withNewTerminated().endTerminated());
        assertThat(PodPlan.of(of(told, untold)).actions())
                .containsExactly(new Action.RemoveSandbox("sandbox-0"), new Action.TearDown());
    }

    private static PodPlan.Situation of(Pod pod, PodPlan.Situation other) {
        return new PodPlan.Situation(pod, other.observed(), other.notes(), other.resize(), other.intent(), other.now());
    }

    private static Pod failed(PodFixture pod, ContainerStateBuilder state) {
        return new PodBuilder(pod.pod())
                .withNewStatus()
                .withPhase("Failed")
                .addNewContainerStatus()
                .withName("a")
                .withState(state.build())
                .endContainerStatus()
                .endStatus()
                .build();
    }

    private static Action start(String name, int attempt, Duration nextBackoff) {
        return new Action.StartContainer(name, attempt, "sandbox-0", nextBackoff);
    }

    @Test
    void aNewImageRestartsASidecarButNotARunningInitContainer() {
        Container changed = new ContainerBuilder(PodFixture.container("i"))
                .withImage("busybox:2")
                .build();
        assertThat(new PodFixture()
                        .init(changed)
                        .main("a")
                        .sandbox(0, true)
                        .running("i", 0)
                        .plan()
                        .actions())
                .isEmpty();

        changed.setRestartPolicy("Always");
        assertThat(new PodFixture()
                        .init(changed)
                        .main("a")
                        .sandbox(0, true)
                        .running("i", 0)
                        .plan()
                        .actions())
                .singleElement()
                .isInstanceOfSatisfying(
                        Action.ReplaceContainer.class,
                        replace -> assertThat(replace.stop().why()).isEqualTo("Init container i definition changed"));
    }

    @Test
    void aContainerWhoseBackoffWasResetStartsImmediately() {
        PodFixture pod = new PodFixture().main("a").sandbox(0, true).exited("a", 5, 1);
        pod.notes.put(
                "a",
                ContainerRecord.EMPTY.notBefore(PodFixture.NOW.plusSeconds(60)).withoutBackoff());

        assertThat(pod.plan().actions())
                .containsExactly(new Action.StartContainer("a", 6, "sandbox-0", RestartBackoff.FIRST));
    }

    @Test
    void anEphemeralContainerWaitsUntilItsTargetExists() {
        Pod pod = new PodFixture().main("a").debugger("d").pod();
        pod.getSpec().getEphemeralContainers().getFirst().setTargetContainerName("a");

        assertThatThrownBy(() -> EphemeralContainers.targetId(pod, "d", PodObservation.NOTHING))
                .hasMessage("unable to find target container a");
    }
}
