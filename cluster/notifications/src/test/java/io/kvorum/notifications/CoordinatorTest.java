package io.kvorum.notifications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.PlannedChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CoordinatorTest {
    private static final HealthProblem SHOP = ProblemKind.WORKLOAD_UNAVAILABLE.of("shop", "No pod.");
    private static final HealthProblem NODE = ProblemKind.NODE_NOT_READY.of("a1", "Not ready.");

    private SimulatedSite site =
            new SimulatedSite(Receiver.ofNotifyUrl(1, "http://127.0.0.1/").orElseThrow());

    @Test
    void startsRestartsAndShortProblemsAreNotReported() {
        SimulatedSite.SERVERS.forEach(site::start);
        problemFor(NODE, 50, 60);
        problemFor(NODE, 20, 60);
        for (String name : SimulatedSite.SERVERS) {
            site.powerOff(name);
            site.runFor(20);
            site.start(name);
            site.runFor(10);
        }
        SimulatedSite.SERVERS.forEach(site::stop);
        site.runFor(20);
        startAll();

        assertThat(site.received).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(ProblemKind.class)
    void everyKindOfProblemIsInNotificationsAndHeartbeats(ProblemKind kind) {
        HealthProblem problem = kind.of("a1", "Marker.").with(HealthProblem.Severity.WARNING);
        startAll();
        problemFor(problem, 50, 0);
        Notification first = site.received.getFirst();

        assertThat(List.of(
                        Payload.json("shop", first, List.of(), Optional.empty()),
                        Payload.slack("shop", first),
                        Payload.alerts("shop", first.problems(), null)))
                .allSatisfy(payload -> assertThat(payload.body()).contains("Marker."));
        assertThat(Payload.json("shop", first, List.of(kind.of("", "Advice.")), Optional.empty())
                        .body())
                .contains("Advice.");
    }

    @Test
    void siteIsNotCalledHealthyWhileOneProblemReplacesAnother() {
        startAll();
        problemFor(NODE, 50, 20);
        problemFor(ProblemKind.MEMORY_LOW.of("h1", "Low."), 50, 0);

        assertThat(site.changes()).containsExactly("+NodeNotReady/a1", "+MemoryLow/h1 -NodeNotReady/a1");
    }

    @Test
    void problemOfAHostStaysOpenWhileTheHostIsDown() {
        startAll();
        problemFor(ProblemKind.DISK_SPACE_LOW.of("h2", "Low."), 50, 0);
        site.powerOff("h2");
        site.runFor(200);

        assertThat(site.changes()).containsExactly("+DiskSpaceLow/h2", "+ServerUnreachable/h2");
    }

    @Test
    void unavailableWorkloadIsReportedOnceWithoutFurtherDelay() {
        startAll();
        problemFor(SHOP, 10, 300);

        assertThat(site.changes()).containsExactly("+WorkloadUnavailable/shop", "-WorkloadUnavailable/shop");
        assertThat(site.received).extracting(Notification::health).containsExactly("degraded", "healthy");
    }

    @Test
    void restartOfTheOnlySenderDoesNotHideAnUnavailableWorkload() {
        site.withoutFlag.addAll(List.of("h2", "h3"));
        startAll();
        site.stop("h1");
        site.start("h1");
        problemFor(SHOP, 30, 100);

        assertThat(site.changes()).containsExactly("+WorkloadUnavailable/shop", "-WorkloadUnavailable/shop");
    }

    @Test
    void anotherServerSendsTheRecoveryAfterTheSenderDies() {
        startAll();
        problemFor(SHOP, 10, 0);
        site.powerOff("h1");
        site.runFor(100);
        site.start("h1");
        site.runFor(100);

        assertThat(site.changes())
                .containsExactly(
                        "+WorkloadUnavailable/shop",
                        "+ServerUnreachable/h1 -WorkloadUnavailable/shop",
                        "-ServerUnreachable/h1");
        assertThat(site.received).extracting(Notification::server).containsExactly("h1", "h2", "h2");
    }

    @Test
    void onlyServerWithTheFlagReportsALostQuorumButNotItsOwnRestart() {
        site.withoutFlag.addAll(List.of("h1", "h2"));
        startAll();
        site.powerOff("h3");
        site.start("h3");
        site.runFor(100);
        site.powerOff("h1");
        site.powerOff("h2");
        site.runFor(40);

        assertThat(site.received).extracting(Notification::health).containsExactly("unavailable");
    }

    @Test
    void powerLossOfTheSiteIsReportedOnceAfterwards() {
        startAll();
        SimulatedSite.SERVERS.forEach(site::powerOff);
        for (String name : SimulatedSite.SERVERS.reversed()) {
            site.start(name);
            site.runFor(20);
        }
        site.runFor(100);

        assertThat(site.changes()).containsExactly("+SiteOutage");
    }

    @Test
    void aWitnessDoesNotHideTheOutageOfAllServers() {
        site.witnesses.add("h3");
        site.withoutFlag.add("h3");
        startAll();
        List.of("h1", "h2").forEach(site::powerOff);
        List.of("h1", "h2").forEach(site::start);
        site.runFor(100);

        assertThat(site.changes()).containsExactly("+SiteOutage");
    }

    @Test
    void longShutdownIsReportedDespiteAnotherRestart() {
        startAll();
        SimulatedSite.SERVERS.forEach(site::stop);
        site.runFor(90);
        SimulatedSite.SERVERS.forEach(site::start);
        site.runFor(20);
        SimulatedSite.SERVERS.forEach(site::stop);
        startAll();

        assertThat(site.changes()).containsExactly("+SiteOutage");
    }

    @Test
    void flappingProblemStaysOpenUntilItIsStable() {
        startAll();
        for (int i = 0; i < 20; i++) {
            problemFor(NODE, 50, 60);
        }
        assertThat(site.received).hasSize(5);

        site.runFor(300);
        assertThat(site.changes()).hasSize(6).endsWith("-NodeNotReady/a1");
    }

    @Test
    void incompleteStatusResolvesNothing() {
        startAll();
        problemFor(SHOP, 10, 0);
        problemFor(ProblemKind.WORKLOADS_UNKNOWN.of("", "Unknown."), 100, 0);
        problemFor(ProblemKind.WORKLOAD_UNAVAILABLE.of("", "Many."), 100, 0);

        assertThat(site.received)
                .isNotEmpty()
                .allMatch(notification -> notification.problems().contains(SHOP));
    }

    @Test
    void backlogOutlastsAPowerLossAndIsSentAsOneDigest() {
        startAll();
        site.withoutUplink.addAll(SimulatedSite.SERVERS);
        for (int i = 0; i < 30; i++) {
            problemFor(ProblemKind.WORKLOAD_UNAVAILABLE.of("w" + i, "No pod."), 30, 60);
        }
        SimulatedSite.SERVERS.forEach(site::powerOff);
        startAll();
        site.withoutUplink.clear();
        site.runFor(30);

        assertThat(site.changes())
                .singleElement()
                .asString()
                .contains("+WorkloadUnavailable/w29", "-WorkloadUnavailable/w29", "+SiteOutage")
                .doesNotContain("/w0 ");
        assertThat(Payload.slack("shop", site.received.getFirst()).body())
                .contains("was down, and is now healthy", "Came and went: No pod.");
    }

    @Test
    void slowRestartInARolloutIsReportedOnlyIfItOutlastsTheStep() {
        startAll();
        site.planned = new PlannedChange("h2", List.of());
        site.stop("h2");
        site.runFor(200);
        assertThat(site.changes()).isEmpty();

        site.planned = PlannedChange.NONE;
        site.runFor(60);
        assertThat(site.changes()).containsExactly("+ServerUnreachable/h2");
    }

    @Test
    void serverWithAnUplinkTakesOver() {
        startAll();
        site.withoutUplink.addAll(List.of("h1", "h2"));
        problemFor(SHOP, 200, 0);

        assertThat(site.changes()).containsExactly("+WorkloadUnavailable/shop");
    }

    @Test
    void formerSenderReportsItsFailureUntilTheQueueIsDelivered() {
        startAll();
        site.withoutUplink.addAll(SimulatedSite.SERVERS);
        problemFor(SHOP, 80, 0);
        assertThatThrownBy(site.delivery("h1")::deliverNext).hasMessage("no uplink");

        site.withoutUplink.retainAll(List.of("h1"));
        site.runFor(200);

        assertThat(site.delivery("h1").deliverNext()).isFalse();
    }

    @Test
    void rejectedNotificationDoesNotBlockLaterOnes() {
        startAll();
        site.isRejected = notification -> notification.started().contains(SHOP);
        problemFor(SHOP, 10, 100);

        assertThat(site.changes()).containsExactly("-WorkloadUnavailable/shop");
    }

    @Test
    void bothSidesReportAPartitionAndOneReportsItsEnd() {
        startAll();
        site.isolated.add("h1");
        site.runFor(100);
        site.isolated.clear();
        site.runFor(100);

        assertThat(site.received)
                .extracting(Notification::health)
                .containsExactly("unavailable", "degraded", "healthy");
    }

    @Test
    void siteSendsOneHeartbeatPerMinuteAlsoWithoutAQuorum() {
        site = new SimulatedSite(Receiver.ofHeartbeatUrl("http://127.0.0.1/").orElseThrow());
        startAll();
        site.runFor(120);
        site.powerOff("h1");
        site.powerOff("h2");
        site.runFor(120);

        assertThat(site.received).extracting(Notification::server).containsExactly("h1", "h1", "h1", "h3", "h3");
        assertThat(site.received.getLast().health()).isEqualTo("unavailable");
    }

    @Test
    void alertsAreRepeatedEveryMinute() {
        site = new SimulatedSite(
                Receiver.ofNotifyUrl(1, "alertmanager=http://127.0.0.1/").orElseThrow());
        startAll();
        problemFor(SHOP, 180, 0);

        assertThat(site.received)
                .filteredOn(notification -> notification.ongoing().contains(SHOP))
                .hasSize(3);
    }

    @Test
    void stateFileKeepsTheQueueAndAnEmptyOneCountsAsACrash(@TempDir Path directory) throws IOException {
        startAll();
        problemFor(SHOP, 10, 0);
        Path file = directory.resolve("state");
        var state = new SavedState(
                Map.of("h2", "run"),
                Map.of("id", Outbox.EMPTY.add(site.received.getFirst())),
                new SavedState.Stop(Instant.EPOCH, "boot"));

        state.write(file);
        assertThat(SavedState.read(file)).contains(state);
        assertThat(state.isRestart(Instant.EPOCH, "another boot")).isFalse();

        Files.writeString(file, "");
        assertThat(SavedState.read(file)).contains(SavedState.EMPTY);
    }

    private void startAll() {
        SimulatedSite.SERVERS.forEach(site::start);
        site.runFor(100);
    }

    private void problemFor(HealthProblem problem, int seconds, int secondsAfterwards) {
        site.problems.add(problem);
        site.runFor(seconds);
        site.problems.remove(problem);
        site.runFor(secondsAfterwards);
    }
}
