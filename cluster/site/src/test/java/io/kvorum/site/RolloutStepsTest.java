package io.kvorum.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.site.NodeReport.State;
import io.kvorum.site.Rollout.Phase;
import io.kvorum.site.release.Release;
import io.kvorum.status.workload.WorkloadVersion;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RolloutStepsTest {
    private static final HealthProblem SHOP_DOWN =
            ProblemKind.WORKLOAD_UNAVAILABLE.of("default/shop", "The shop is down.");

    private List<WorkloadVersion> workloads =
            List.of(new WorkloadVersion("default/shop", "first", true, List.of("default/books")));
    private RolloutSteps steps = new RolloutSteps(Duration.ofMinutes(1));
    private Rollout rollout = rollout(false, List.of());
    private Duration now = Duration.ZERO;
    private boolean isWindowOpen = true;

    private static Rollout rollout(boolean isScheduled, List<String> baseline) {
        return Rollout.of(
                "1",
                new Change(new Release("v2", Map.of()), "a", "", List.of(), "", isScheduled, true),
                List.of("a", "b"),
                baseline);
    }

    private void pass(int seconds, HealthProblem... problems) {
        for (int second = 0; second < seconds; second++) {
            now = now.plusSeconds(1);
            rollout = steps.next(rollout, List.of(problems), workloads, isWindowOpen, now);
        }
    }

    private void report(State state, String... nodes) {
        Stream.of(nodes).forEach(node -> rollout = rollout.with(node, NodeReport.of(state, "detail")));
    }

    private void reachSecondNode() {
        report(State.PREPARED, "a", "b");
        pass(1);
        report(State.HEALTHY, "a");
        pass(59);
        assertThat(rollout.current()).isEqualTo("a");
        pass(3);
        assertThat(rollout.current()).isEqualTo("b");
    }

    private SiteState state() {
        return new SiteState("", null, List.of(), "").withRollout(rollout);
    }

    @Test
    void eachNodeIsHealthyForThePeriodBeforeTheNextStep() {
        reachSecondNode();
        pass(200, ProblemKind.SERVER_UNREACHABLE.of("b", "It restarts."));
        report(State.HEALTHY, "b");
        pass(59);
        assertThat(rollout.phase()).isEqualTo(Phase.SWITCHING);
        pass(2);
        assertThat(rollout.phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void aWorkloadAtRiskHoldsUpNoStep() {
        reachSecondNode();
        report(State.HEALTHY, "b");
        pass(62, ProblemKind.WORKLOAD_AT_RISK.of("Deployment/shop/web", "It has no room."));

        assertThat(rollout.phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void aWorkloadThatKeepsFailingReturnsTheNodesInReverseAndRejectsTheRelease() {
        reachSecondNode();
        report(State.HEALTHY, "b");
        for (int i = 0; i < 7; i++) {
            pass(10, SHOP_DOWN);
            pass(20);
        }
        assertThat(rollout.phase()).isEqualTo(Phase.RETURNING);
        assertThat(rollout.current()).isEqualTo("b");

        report(State.RETURNED, "b");
        pass(5);
        assertThat(rollout.current()).isEqualTo("a");
        report(State.RETURNED, "a");
        pass(1);
        assertThat(rollout.phase()).isEqualTo(Phase.FAILED);
        assertThat(rollout.message()).contains("The shop is down");
        assertThat(state().rejectedVersions()).containsExactly("v2");
    }

    @Test
    void aWorkloadThatWasNotAvailableNeitherBlocksNorRevertsTheRollout() {
        workloads = List.of(new WorkloadVersion("default/shop", "first", false, List.of("default/books")));
        assertThat(RolloutSteps.obstacles(
                        List.of(SHOP_DOWN, ProblemKind.SERVICE_WITHOUT_ENDPOINTS.of("default/shop", ""))))
                .isEmpty();
        report(State.PREPARED, "a", "b");
        pass(1, SHOP_DOWN);
        report(State.HEALTHY, "a", "b");
        pass(130, SHOP_DOWN);

        assertThat(rollout.phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void aWorkloadThatItsOwnerHasChangedOrCreatedDoesNotCount() {
        reachSecondNode();
        workloads = List.of(
                new WorkloadVersion("default/shop", "second", true, List.of("default/books")),
                new WorkloadVersion("default/new", "new", true, List.of("default/books")));
        report(State.HEALTHY, "b");
        pass(5);
        pass(62, SHOP_DOWN, ProblemKind.WORKLOAD_UNAVAILABLE.of("default/new", "It is down."));

        assertThat(rollout.phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void aReplicatedVolumeCountsOnlyWithAnUnchangedWorkload() {
        reachSecondNode();
        report(State.STARTED, "b");
        pass(70, ProblemKind.VOLUME_DEGRADED.of("default/new", "It has one copy."));
        assertThat(rollout.phase()).isEqualTo(Phase.SWITCHING);

        pass(70, ProblemKind.VOLUME_DEGRADED.of("default/books", "It has one copy."));
        assertThat(rollout.phase()).isEqualTo(Phase.RETURNING);
    }

    @Test
    void aStepWaitsForTheNodesReportWithoutAHealthPeriod() {
        steps = new RolloutSteps(Duration.ZERO);
        report(State.PREPARED, "a", "b");
        pass(30);
        assertThat(rollout.planned().restarting()).isEqualTo("a");

        report(State.HEALTHY, "a");
        pass(30);
        assertThat(rollout.planned().restarting()).isEqualTo("b");
    }

    @Test
    void aProblemThatWasThereBeforeIsTolerated() {
        HealthProblem full = ProblemKind.DISK_SPACE_LOW.of("b", "It is full.");
        rollout = rollout(false, List.of(full.id()));
        report(State.UNCHANGED, "a", "b");
        pass(3, full);

        assertThat(rollout.phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void aNodeThatNeverReturnsDoesNotKeepTheOthersOnTheRelease() {
        reachSecondNode();
        pass(18 * 60);

        assertThat(rollout.phase()).isEqualTo(Phase.RETURNING);
        assertThat(rollout.current()).isEqualTo("a");
    }

    @Test
    void aFailedDownloadDoesNotRejectTheRelease() {
        report(State.FAILED, "b");
        report(State.PREPARED, "a", "b");
        pass(1);

        assertThat(rollout.phase()).isEqualTo(Phase.FAILED);
        assertThat(state().rejectedVersions()).isEmpty();
    }

    @Test
    void aNodeOutsideTheRolloutCannotAffectIt() {
        report(State.REJECTED, "other");

        assertThat(rollout.reports()).isEmpty();
    }

    @Test
    void noScheduledRestartBeginsAfterTheWindow() {
        rollout = rollout(true, List.of());
        report(State.PREPARED, "a", "b");
        isWindowOpen = false;
        pass(1);

        assertThat(rollout.phase()).isEqualTo(Phase.CANCELLED);
    }

    @Test
    void aWindowMaySpanMidnightAndBelongsToTheDayOfItsStart() {
        UpgradeWindow window = UpgradeWindow.parse("Sat-Sun,wed 23:00-02:00");

        assertThat(window.openFor(LocalDateTime.parse("2027-01-04T01:30"))).contains(Duration.ofMinutes(150));
        assertThat(window.openFor(LocalDateTime.parse("2027-01-04T02:00"))).isEmpty();
        assertThat(window.openFor(LocalDateTime.parse("2027-01-04T23:30"))).isEmpty();
        assertThat(UpgradeWindow.parse("00:00-24:00").openFor(LocalDateTime.parse("2027-01-04T23:59")))
                .isPresent();
        assertThatThrownBy(() -> UpgradeWindow.parse("Monday 2-4")).isInstanceOf(IllegalArgumentException.class);
    }
}
