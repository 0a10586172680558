package io.kvorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.status.ClusterStatus.Health;
import io.kvorum.status.forecast.Forecast;
import io.kvorum.status.forecast.Risk;
import io.kvorum.status.workload.Availability;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The workload {@code single} has a pod on a, and {@code spread} has pods on a and b. */
final class FailoverStatusTest extends ThreeServerFixture {
    private static final String ID = "WorkloadAtRisk/ReplicaSet/shop/single";

    private Set<String> keys = Set.of();

    @BeforeEach
    void createSurvivingWorkloads() throws Exception {
        nodes.add(agent("a", "v1"));
        List.of("a", "b").forEach(node -> objects.node(node, "True", NOW));
        objects.workload("replicasets", "shop/single", "", 1);
        objects.workload("replicasets", "shop/spread", "", 2);
        objects.pod("shop/p", "single", "a", null);
        objects.pod("shop/q", "spread", "a", null);
        objects.pod("shop/r", "spread", "b", null);
        keys = new Availability(workloads.call(), Set.of(), Set.of(), NOW)
                .replicas().stream().map(Forecast::key).collect(Collectors.toSet());
        forecast = Optional.of(new Forecast(keys, keys, List.of()));
    }

    @Test
    void aWorkloadThatTheLeaderHasNotSimulatedDoesNotSurviveYet() {
        objects.workload("replicasets", "shop/new", "", 1);
        objects.pod("shop/s", "new", "b", null);

        assertThat(collect().field("failover")).hasToString("{\"total\":3,\"surviving\":2,\"atRisk\":[]}");
        assertThat(SiteSummary.of(collect()).failover()).isEqualTo(new SiteSummary.Survivors(3, 2));
    }

    @Test
    void aRiskIsAdviceAndALostCoverIsAWarningThatCanBeAcknowledged() {
        setRisk(false);
        assertThat(collect().health()).isEqualTo(Health.HEALTHY);
        assertThat(collect().advice()).extracting(HealthProblem::id).containsExactly(ID);

        setRisk(true);
        assertThat(collect().health()).isEqualTo(Health.DEGRADED);
        assertThat(collect().field("failover").at("/atRisk/0")).hasToString("""
                {"workload":"ReplicaSet/shop/single","host":"a","reason":"why","fix":"Fix.","wasCovered":true}""");

        acknowledgements = List.of(new Acknowledgement(ID, Severity.WARNING, null));
        assertThat(collect().health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void nothingMovesIfTheLossEndsTheQuorum() {
        peers.remove("10.0.0.3");

        assertThat(SiteSummary.Survivors.of(collect())).isEqualTo(new SiteSummary.Survivors(2, 1));
        assertThat(collect().advice())
                .extracting(HealthProblem::message)
                .containsExactly(
                        "ReplicaSet shop/single would not survive the loss of a: the control plane would stop with it, so no pod could move.");
    }

    @Test
    void anExternalDatastoreNeedsOneOtherServer() {
        isReplicated = false;
        peers.remove("10.0.0.3");
        assertThat(SiteSummary.Survivors.of(collect())).isEqualTo(new SiteSummary.Survivors(2, 2));

        members.removeIf(member -> !member.isSelf());
        assertThat(SiteSummary.Survivors.of(collect())).isEqualTo(new SiteSummary.Survivors(2, 1));
    }

    @Test
    void theOnlyNodeNeedsNoAdvice() {
        setRisk(true);
        nodes.removeFirst();

        assertThat(collect().field("failover")).hasToString("{\"total\":2,\"surviving\":0,\"atRisk\":[]}");
    }

    @Test
    void itIsUnknownWithoutAQuorumOrAForecast() {
        outage = "no leader";
        assertThat(collect().field("failover").isNull()).isTrue();

        outage = null;
        forecast = Optional.empty();
        assertThat(collect().field("failover").isNull()).isTrue();
    }

    private void setRisk(boolean wasCovered) {
        forecast = Optional.of(
                new Forecast(keys, keys, List.of(new Risk("ReplicaSet/shop/single", "a", "why", "Fix.", wasCovered))));
    }
}
