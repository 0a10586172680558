package io.kvorum.status.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.Json;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.status.workload.Replicas;
import io.kvorum.status.workload.WorkloadName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoverageTest {
    private static final Failover.ControlPlane REDUNDANT = new Failover.ControlPlane(Set.of(), false);

    private Coverage coverage = new Coverage();
    private Forecast stored = Forecast.NONE;
    private Duration now = Duration.ZERO;
    private Replicas web = replicas("web", true, false, "a");
    private Replicas other = replicas("other", true, false, "a", "b");
    private boolean areNodesInService = true;

    @Test
    void aWorkloadThatNeverSurvivedIsOnlyAdvice() {
        assertThat(atRiskFor(3600)).containsExactly(Severity.ADVICE);
        assertThat(failover(REDUNDANT))
                .extracting(Failover::total, Failover::surviving)
                .containsExactly(2, 1);
    }

    @Test
    void aCoveredWorkloadIsAWarningAfterTwoMinutesUntilItSurvivesAgain() {
        assertThat(round(false)).isEmpty();
        assertThat(atRiskFor(110)).containsExactly(Severity.ADVICE);
        assertThat(atRiskFor(20)).containsExactly(Severity.WARNING);
        assertThat(failover(REDUNDANT).problems().getFirst())
                .extracting(HealthProblem::id, HealthProblem::message, HealthProblem::action)
                .containsExactly(
                        "WorkloadAtRisk/Deployment/shop/web",
                        "Deployment shop/web would no longer survive the loss of a: it has no room.",
                        "Add room.");

        assertThat(round(false)).isEmpty();
        assertThat(atRiskFor(110)).containsExactly(Severity.ADVICE);
    }

    @Test
    void aNewLeaderKnowsTheCoveredWorkloadsAndTheWarnings() {
        round(false);
        coverage = new Coverage();
        assertThat(atRiskFor(130)).containsExactly(Severity.WARNING);

        coverage = new Coverage();
        assertThat(round(true)).containsExactly(Severity.WARNING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain or reboot", "own rollout", "other rollout"})
    void maintenanceDelaysTheWarning(String maintenance) {
        round(false);
        areNodesInService = !maintenance.equals("drain or reboot");
        web = replicas("web", !maintenance.equals("own rollout"), false, "a");
        other = replicas("other", true, maintenance.equals("other rollout"), "a", "b");

        assertThat(atRiskFor(29 * 60)).containsExactly(Severity.ADVICE);
        assertThat(atRiskFor(70)).containsExactly(Severity.WARNING);
    }

    @Test
    void theTwoMinutesBeginWhenTheMaintenanceEnds() {
        round(false);
        areNodesInService = false;
        atRiskFor(600);
        areNodesInService = true;

        assertThat(atRiskFor(110)).containsExactly(Severity.ADVICE);
    }

    @Test
    void theAdditionalPodOfARolloutCoversNothing() {
        web = replicas("web", false, true, "a", "b");
        round(false);
        web = replicas("web", true, false, "b");

        assertThat(atRiskFor(3600)).containsExactly(Severity.ADVICE);
    }

    @Test
    void aWorkloadThatIsCreatedAgainWasNeverCovered() {
        round(false);
        web = new Replicas("another UID", web.name(), web.pods(), web.hosts(), true, false);

        assertThat(atRiskFor(3600)).containsExactly(Severity.ADVICE);
    }

    @Test
    void aWarningOutlastsAnOutageOfItsWorkloadOrOfAServer() {
        round(false);
        atRiskFor(130);
        assertThat(failover(new Failover.ControlPlane(Set.of("a", "b"), true)).problems())
                .extracting(HealthProblem::severity)
                .containsExactly(Severity.WARNING);

        web = replicas("web", false, false);
        assertThat(round(false)).containsExactly(Severity.WARNING);
    }

    @Test
    void theListsAreBounded() {
        List<Replicas> many = IntStream.range(0, 500)
                .mapToObj(i -> replicas("web" + i, true, false, "a"))
                .toList();
        var failover = Failover.of(Forecast.NONE, many, new Failover.ControlPlane(Set.of("a"), false));

        assertThat(failover.atRisk()).hasSize(Forecast.MAX_RISKS);
        assertThat(failover.problems())
                .hasSize(6)
                .last()
                .extracting(HealthProblem::id)
                .isEqualTo("WorkloadAtRisk");
    }

    @Test
    void invalidContentForecastsNothing() {
        assertThat(Forecast.of(Json.of(Map.of("surviving", "x", "risks", "[{"))))
                .isEqualTo(Forecast.NONE);
    }

    @Test
    void constantChangesUseHalfAPercentOfACore() {
        var budget = new CpuBudget(now);
        Duration run = Duration.ofMillis(300);
        assertThat(budget.spend(run, now)).as("the first pause").isEqualTo(Duration.ofSeconds(1));
        int runs = 0;
        for (; now.toHours() < 1; runs++) {
            now = budget.spend(run, now.plus(run));
        }

        assertThat(run.multipliedBy(runs)).isBetween(Duration.ofSeconds(18), Duration.ofSeconds(22));
    }

    private static Replicas replicas(String name, boolean isSettled, boolean hasSurplus, String... hosts) {
        return new Replicas(
                name,
                new WorkloadName("Deployment", "shop", name),
                List.of(hosts),
                List.of(hosts),
                isSettled,
                hasSurplus);
    }

    private List<Severity> atRiskFor(int seconds) {
        for (int i = 10; i < seconds; i += 10) {
            round(true);
        }
        return round(true);
    }

    /** Updates the forecast after 10 s, through its stored form, and returns the severities of the problems. */
    private List<Severity> round(boolean isAtRisk) {
        now = now.plusSeconds(10);
        Map<String, Risk> risks =
                isAtRisk ? Map.of(web.id(), new Cause("it has no room", "Add room.").of(web, "a")) : Map.of();
        stored = Forecast.of(Json.of(coverage.next(stored, List.of(web, other), risks, areNodesInService, now)
                .data()));
        return failover(REDUNDANT).problems().stream()
                .map(HealthProblem::severity)
                .toList();
    }

    private Failover failover(Failover.ControlPlane controlPlane) {
        return Failover.of(stored, List.of(web, other), controlPlane);
    }
}
