package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.status.doctor.check.CheckResult.Status;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.Peer;
import io.kvorum.status.doctor.facts.Peer.PortState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NetworkChecksTest {
    @Test
    void clockFindingNamesTheNodeThatDiffersFromTheMajority() {
        assertThat(checks(withClock("b", 0, 5), withClock("c", 40_000, 5))
                        .clock()
                        .findings())
                .extracting(Finding::problem)
                .containsExactly("the clock of c is 40 s ahead of that of b");
        assertThat(checks(withClock("b", 9000, 5), withClock("c", 9000, 5))
                        .clock()
                        .findings())
                .extracting(Finding::node)
                .containsExactly("a");
    }

    @Test
    void slowLinkIsNotMistakenForClockSkew() {
        assertThat(checks(withClock("b", 1400, 600)).clock().status()).isEqualTo(Status.PASSED);
        assertThat(checks(withClock("b", 1400, 3000)).clock().status()).isEqualTo(Status.SKIPPED);
    }

    @Test
    void eachBlockedPortIsReported() {
        assertThat(checks(withPorts(PortState.OPEN, PortState.NO_RESPONSE, false))
                        .ports()
                        .findings())
                .extracting(Finding::problem)
                .containsExactly(
                        "TCP port 2380 of b (10.0.0.2) is blocked for a",
                        "UDP port 8472 is blocked between a and b (10.0.0.2)");
    }

    @Test
    void aRouteThroughAnotherInterfaceIsNotTakenForABlockedPort() {
        var peer = new Peer(
                "b",
                "10.0.0.2",
                false,
                new TreeMap<>(Map.of(10250, PortState.OPEN)),
                Fact.of(new Peer.Tunnel.Misrouted("tailscale0")),
                Fact.of(1500),
                Fact.unknown(""));

        assertThat(checks(peer).ports().findings())
                .extracting(Finding::problem)
                .containsExactly("a does not reach b through VXLAN: the route to its pods uses tailscale0");
    }

    @Test
    void stoppedServerIsOneFinding() {
        assertThat(checks(withPorts(PortState.REFUSED, PortState.REFUSED, false))
                        .ports()
                        .findings())
                .extracting(Finding::command)
                .containsExactly("systemctl restart k3s");
    }

    @Test
    void suggestedMtuFixUsesTheSmallestPathMtu() {
        assertThat(checks(withMtu("b", Fact.of(1400)), withMtu("c", Fact.of(1300)))
                        .mtu(uplinks(1500, 1500))
                        .findings())
                .extracting(Finding::command)
                .containsExactly("ip link set dev eth0 mtu 1300");
    }

    @Test
    void largerMtuOfAnotherServerIsReportedForThatServer() {
        assertThat(checks(withMtu("b", Fact.of(1500))).mtu(uplinks(1500, 9000)).findings())
                .extracting(Finding::node)
                .containsExactly("b");
    }

    @Test
    void blockedIcmpSkipsTheMtuCheck() {
        assertThat(checks(withMtu("b", Fact.unknown("no ICMP")))
                        .mtu(uplinks(1500, 1500))
                        .skipped())
                .containsExactly("b: no ICMP");
    }

    @Test
    void unknownNodeListIsNotASingleNodeCluster() {
        assertThat(checks().ports().status()).isEqualTo(Status.NOT_APPLICABLE);
        assertThat(new NetworkChecks("a", List.of(), "no response", Map.of())
                        .ports()
                        .status())
                .isEqualTo(Status.SKIPPED);
    }

    private static NetworkChecks checks(Peer... peers) {
        return new NetworkChecks("a", List.of(peers), "", Map.of());
    }

    private static Peer withClock(String name, long aheadMillis, long errorMillis) {
        return new Peer(
                name,
                "",
                true,
                new TreeMap<>(),
                null,
                Fact.of(1500),
                Fact.of(new Peer.ClockOffset(Duration.ofMillis(aheadMillis), Duration.ofMillis(errorMillis))));
    }

    private static Peer withPorts(PortState api, PortState raft, boolean hasVxlan) {
        return new Peer(
                "b",
                "10.0.0.2",
                true,
                new TreeMap<>(Map.of(6443, api, 2380, raft)),
                Fact.of(new Peer.Tunnel.Probed(hasVxlan)),
                Fact.of(1500),
                Fact.unknown(""));
    }

    private static Peer withMtu(String name, Fact<Integer> bytes) {
        return new Peer(name, "", true, new TreeMap<>(), null, bytes, Fact.unknown(""));
    }

    private static SortedMap<String, Fact<HostFacts>> uplinks(int ofA, int ofB) {
        return new TreeMap<>(Map.of("a", uplink(ofA), "b", uplink(ofB)));
    }

    private static Fact<HostFacts> uplink(int bytes) {
        return Fact.of(new HostFacts(
                Fact.unknown(""), Fact.unknown(""), Fact.of(new HostFacts.Uplink("eth0", bytes)), null, null));
    }
}
