package io.kvorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.ClusterStatus.Health;
import io.kvorum.status.DatastoreProbe.Member;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StatusProblemsTest extends ThreeServerFixture {
    @Test
    void deadServerIsOneProblemWithItsConsequences() {
        peers.remove("10.0.0.3");
        nodes.add(new NodeState(
                "c",
                "10.0.0.3",
                false,
                false,
                "",
                List.of(),
                "v1",
                null,
                List.of(),
                List.of(),
                new NodeState.Host("", "", "")));
        self = withHost(
                self,
                List.of(new NodeProblem(ProblemKind.POD_NODES_UNREACHABLE, Severity.CRITICAL, "", List.of("c"))),
                Map.of(),
                NOW);

        assertThat(collect().problems())
                .containsExactly(
                        "Server c (10.0.0.3) is unreachable. Its node is not ready. Writes stop if another server fails.");
    }

    @Test
    void twoVotersAreAProblemAndFourAreAdvice() {
        members.add(new Member("d", "10.0.0.4", false, false, false));
        peers.put("10.0.0.4", Optional.of(report("d", 5000)));
        assertThat(collect().health()).isEqualTo(Health.HEALTHY);
        assertThat(collect().advice()).extracting(HealthProblem::id).containsExactly("EvenServerCount");

        members.subList(2, 4).clear();
        assertThat(collect().problems())
                .containsExactly("The cluster has two voting servers, so writes stop if either fails.");
    }

    @Test
    void serverWhoseClockDiffersFromTheMajorityIsNamedInsteadOfTheAgentsThatUseIt() {
        self = withHost(self, List.of(), Map.of(), NOW);
        peers.put("10.0.0.2", Optional.of(withHost(report("b", 5000), List.of(), Map.of(), NOW.minusSeconds(90))));
        peers.put("10.0.0.3", Optional.of(withHost(report("c", 5000), List.of(), Map.of(), NOW.minusSeconds(90))));
        nodes.add(agent("till", "v1", new NodeProblem(ProblemKind.CLOCK_SKEW, "the clock is behind").warningIf(true)));

        assertThat(collect().problems()).containsExactly("The clock of a is 90 s ahead of that of c.");
    }

    @Test
    void flagThatDiffersBetweenServersIsAProblem() {
        self = withHost(self, List.of(), Map.of("virtual-ip", ""), NOW);
        peers.put(
                "10.0.0.2",
                Optional.of(withHost(report("b", 5000), List.of(), Map.of("virtual-ip", "10.0.0.100"), NOW)));
        peers.put(
                "10.0.0.3",
                Optional.of(withHost(report("c", 5000), List.of(), Map.of("virtual-ip", "10.0.0.100"), NOW)));

        assertThat(collect().problems())
                .containsExactly(
                        "The servers' settings differ: --virtual-ip is not set on a, but \"10.0.0.100\" on b, c.");
    }

    @Test
    void agentReportsOnlyNodeProblemsAndOnlyAboutItself() {
        nodes.add(agent(
                "till",
                "v1",
                new NodeProblem(ProblemKind.QUORUM_LOST, "forged"),
                new NodeProblem(ProblemKind.DISK_SPACE_LOW, Severity.CRITICAL, "h1 is full", List.of())));

        assertThat(collect().problemDetails())
                .containsExactly(ProblemKind.DISK_SPACE_LOW.of("till", "On node till, h1 is full."));
    }

    @Test
    void clusterIsUnavailableOnlyIfNoServerAcceptsWrites() {
        List<NodeProblem> refusal = List.of(new NodeProblem(ProblemKind.SERVER_MEMORY_PRESSURE, "writes are rejected"));
        nodes.add(agent("till", "v1", refusal.getFirst(), new NodeProblem(ProblemKind.DATASTORE_DISK_FULL, "forged")));
        assertThat(collect().health()).isEqualTo(Health.HEALTHY);

        self = withHost(self, refusal, Map.of(), NOW);
        assertThat(collect().health()).isEqualTo(Health.DEGRADED);

        peers.put("10.0.0.2", Optional.of(withHost(report("b", 5000), refusal, Map.of(), NOW)));
        peers.put("10.0.0.3", Optional.of(withHost(report("c", 5000), refusal, Map.of(), NOW)));
        assertThat(collect().health()).isEqualTo(Health.UNAVAILABLE);
    }

    @Test
    void annotationThatRemainsAfterARollbackIsIgnored() {
        nodes.add(agent("till", "v2", new NodeProblem(ProblemKind.DISK_SPACE_LOW, "full")));

        assertThat(collect().health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void checkOfAFeatureThatFailsIsAProblem() {
        addons = () -> {
            throw new ConnectException();
        };

        assertThat(collect().problems()).containsExactly("The server failed to check the add-ons.");
    }

    @Test
    void acknowledgedProblemDoesNotAffectTheHealthUntilItExpiresOrBecomesMoreSevere() {
        peers.remove("10.0.0.3");
        acknowledgements = List.of(new Acknowledgement("ServerUnreachable/c", Severity.WARNING, NOW.plusSeconds(1)));
        assertThat(collect().health()).isEqualTo(Health.HEALTHY);
        assertThat(collect().acknowledged()).extracting(HealthProblem::id).containsExactly("ServerUnreachable/c");

        acknowledgements = List.of(
                new Acknowledgement("ServerUnreachable/c", Severity.WARNING, NOW),
                new Acknowledgement("ServerUnreachable/c", Severity.ADVICE, null));
        assertThat(collect().health()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void fullDisksOfAMajorityMakeTheClusterUnavailable() {
        var full = new DatastoreProbe.Replica(false, true, 5000L, 10L, "the disk is full");
        peers.put("10.0.0.2", Optional.of(report("b", full, SnapshotState.NONE)));
        assertThat(collect().health()).isEqualTo(Health.DEGRADED);

        peers.put("10.0.0.3", Optional.of(report("c", full, SnapshotState.NONE)));

        assertThat(collect().health()).isEqualTo(Health.UNAVAILABLE);
        assertThat(collect().problemDetails().getFirst().message())
                .isEqualTo("Writes fail, because b and c cannot store them.");
    }

    @Test
    void aStallOfTheOnlyServerIsNoLostQuorum() {
        members.removeIf(member -> !member.isSelf());
        outage = "no leader";

        assertThat(collect().problemDetails().getFirst().kind()).isEqualTo("DatastoreUnavailable");
    }

    @Test
    void failingWritesCannotBeAcknowledged() {
        outage = "no quorum";
        acknowledgements = List.of(new Acknowledgement("QuorumLost", Severity.CRITICAL, null));

        assertThat(collect().health()).isEqualTo(Health.UNAVAILABLE);
    }
}
