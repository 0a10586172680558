package io.kvorum.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.network.proxy.NodeProber.Silence;
import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OutageDetectorTest {
    private static final Silence LONG = new Silence(Duration.ofSeconds(5), true);
    private static final long LATER = OutageDetector.AMBIGUOUS_DELAY.toNanos();

    private final OutageDetector detector = new OutageDetector();
    private final Node ready = node("c", "True", 0);
    private final Node unknown = node("c", "Unknown", 0);

    private static Node node(String name, String ready, int heartbeatSecond) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .withLastHeartbeatTime("2026-01-01T00:00:0" + heartbeatSecond + "Z")
                .endCondition()
                .endStatus()
                .build();
    }

    private Set<String> down(Node third, Map<String, Silence> silences, long now) {
        return detector.downHosts(List.of(node("a", "True", 0), node("b", "True", 0), third), silences, now);
    }

    @Test
    void hostIsDownAfterFiveSecondsButNotAfterFour() {
        assertThat(down(ready, Map.of("c", new Silence(Duration.ofSeconds(4), true)), 0))
                .isEmpty();
        assertThat(down(ready, Map.of("c", LONG), 0)).containsExactly("c");
    }

    @Test
    void hostThatBootsLaterThanThisServerGetsMoreTime() {
        var silences = Map.of("c", new Silence(Duration.ofMinutes(1), false));

        assertThat(down(unknown, silences, 0)).isEmpty();
        assertThat(down(ready, silences, LATER)).isEmpty();
        assertThat(down(unknown, silences, LATER)).containsExactly("c");
    }

    @Test
    void lastHostToReturnFromANetworkFailureIsNotDownUntilItFailsAgain() {
        assertThat(down(ready, Map.of("b", LONG, "c", LONG), 0)).isEmpty();
        assertThat(down(ready, Map.of("c", LONG), 1)).isEmpty();
        assertThat(down(ready, Map.of(), 2)).isEmpty();
        assertThat(down(ready, Map.of("c", LONG), 3)).containsExactly("c");
    }

    @Test
    void silentHostWhoseKubeletReportsIsNoLongerDown() {
        down(ready, Map.of("c", LONG), 0);

        assertThat(down(node("c", "True", 1), Map.of("c", LONG), 0)).isEmpty();
        assertThat(down(node("c", "True", 1), Map.of("c", LONG), LATER)).isEmpty();
    }

    @Test
    void outageIsConfirmedOnlyWhileAMajorityReportsIt() {
        int required = OutageDetector.requiredReports(ready, 3);
        Node once = HostOutage.withReport(ready, "a", required, false);
        Node twice = HostOutage.withReport(once, "b", required, false);

        assertThat(HostOutage.isConfirmed(HostOutage.withReport(once, "a", required, false)))
                .isFalse();
        assertThat(HostOutage.isConfirmed(twice)).isTrue();
        assertThat(HostOutage.withoutReport(twice, "b")).isEqualTo(once);
    }

    @Test
    void previousReleaseRecognizesOnlyAnOutageThatWasConfirmedWithTheFlag() {
        Map.Entry<String, String> recognized = Map.entry("kvorum.io/host-down", HostOutage.heartbeat(ready));
        Node explicit = HostOutage.withReport(ready, "a", 1, true);

        assertThat(HostOutage.withReport(ready, "a", 1, false).getMetadata().getAnnotations())
                .doesNotContain(recognized);
        assertThat(HostOutage.withReport(explicit, "b", 1, false).getMetadata().getAnnotations())
                .contains(recognized);
        assertThat(HostOutage.isConfirmed(explicit)).isTrue();
    }

    @Test
    void serverCountsWithAMemberOrANode() {
        Node server = new NodeBuilder(ready)
                .editMetadata()
                .addToLabels("node-role.kubernetes.io/control-plane", "true")
                .endMetadata()
                .build();
        var member = new ClusterMember(new MemberId(1), "a", List.of(), List.of(), false);
        var learner = new ClusterMember(new MemberId(2), "b", List.of(), List.of(), true);

        assertThat(OutageDetector.hasSeveralServers(List.of(server, ready), () -> List.of(member, learner)))
                .isFalse();
        assertThat(OutageDetector.hasSeveralServers(List.of(server, server), () -> List.of(member)))
                .isTrue();
        assertThat(OutageDetector.hasSeveralServers(List.of(ready), () -> List.of(member, member)))
                .isTrue();
    }

    @Test
    void statusUpdateInvalidatesAllReports() {
        Node returned = new NodeBuilder(HostOutage.withReport(ready, "a", 1, false))
                .withStatus(node("c", "True", 1).getStatus())
                .build();

        assertThat(HostOutage.isConfirmed(returned)).isFalse();
        assertThat(HostOutage.withoutReport(returned, "b").getMetadata().getAnnotations())
                .isEmpty();
    }

    @Test
    void respondingHostIsDownOnceItsKubeletHasBeenGoneForLong() {
        assertThat(down(unknown, Map.of(), 0)).isEmpty();
        assertThat(down(unknown, Map.of(), Duration.ofSeconds(44).toNanos())).isEmpty();
        assertThat(down(unknown, Map.of(), Duration.ofSeconds(45).toNanos())).containsExactly("c");
        assertThat(down(ready, Map.of(), LATER)).isEmpty();
        assertThat(down(unknown, Map.of(), LATER)).isEmpty();
    }

    @Test
    void kubeletOfAHostThatHasJustBootedGetsTimeToStart() {
        down(unknown, Map.of(), 0);
        down(unknown, Map.of("c", new Silence(Duration.ofSeconds(5), false)), 1);

        assertThat(down(unknown, Map.of(), LATER)).isEmpty();
    }
}
