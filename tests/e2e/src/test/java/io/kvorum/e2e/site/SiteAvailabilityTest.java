package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** Tests that an application survives the loss of its registry, of one server and then of the quorum, and that a receiver is notified. */
@Order(2)
class SiteAvailabilityTest {
    @RegisterExtension
    private final Lab lab = new Lab("avail", "10.183.0", Site.LAB_HOSTS).withoutImages();

    private final Site site = new Site(lab);
    private final ServerCluster cluster = site.cluster();

    @Test
    void applicationSurvivesTheLossOfServersAndTheLossIsNotified() throws IOException {
        try (var receiver = new Receiver(lab)) {
            cluster.addFlag(receiver.flag());
            site.startRegistry();
            site.startServers();
            freshClusterHasNoWarningEvents();
            site.deploy(manifest -> manifest.replaceAll("( +)image: .*", "$0\n$1imagePullPolicy: Always"));
            site.awaitComplete();
            testNotificationArrives(receiver);
            onlyTheStatefulSetIsAtRisk();
            site.registry().setAway(true);
            lostHostsPodsMoveAndTheLossIsNotified(receiver);

            String survivor = site.hostsOf("single").stream()
                    .filter(site.runningHosts()::contains)
                    .findFirst()
                    .orElseThrow();
            List<String> majority = site.runningHosts();
            loneServerServesAfterItsBoot(survivor);
            podsKeepRunningWhenTheQuorumReturns(survivor, majority);
        } catch (AssertionError e) {
            site.saveDiagnostics("SiteAvailabilityTest", site.runningHosts());
            throw e;
        }
    }

    private void freshClusterHasNoWarningEvents() {
        await("Traefik on every server", () -> readyHosts("traefik").equals(Site.HOSTS));

        String warnings = site.retry("get", "events", "-A", "--field-selector=type=Warning", "--no-headers");

        // On a busy host, Traefik can be too slow for its probes.
        assertThat(warnings.lines())
                .filteredOn(event -> !event.contains("probe failed"))
                .isEmpty();
    }

    private void testNotificationArrives(Receiver receiver) {
        cluster.kvorum("h1", "notify", "test");

        assertThat(receiver.notifications())
                .anyMatch(notification -> notification.event().equals("test"));
    }

    private void onlyTheStatefulSetIsAtRisk() {
        await(
                "the copies of the images",
                () -> JsonMapper.shared()
                        .readTree(site.retry("get", "--raw", "/v1-k3s/status"))
                        .at("/failover/atRisk")
                        .findValuesAsString("workload")
                        .equals(List.of("StatefulSet/default/ledger")));
    }

    /** Without edge failover, the pods would move after more than {@link Site#LIMIT}. */
    private void lostHostsPodsMoveAndTheLossIsNotified(Receiver receiver) {
        String lost = site.hostsOf("single").getFirst();

        site.powerOff(List.of(lost));

        awaitResponse(Target.SINGLE);
        await("a replica on each remaining host", () -> readyHosts("web").equals(Site.others(lost)));
        await(
                "a notification that names " + lost,
                () -> receiver.notifications().stream()
                        .anyMatch(notification -> notification.event().equals("problem")
                                && notification.problems().toString().contains(lost)));
    }

    private void loneServerServesAfterItsBoot(String survivor) {
        site.powerOff(site.runningHosts());
        lab.flushNeighbors();

        site.powerOn(List.of(survivor));

        List.of(Target.SERVICE, Target.INGRESS, Target.DNS, Target.SINGLE).forEach(this::awaitResponse);
    }

    private void podsKeepRunningWhenTheQuorumReturns(String survivor, List<String> majority) {
        List<String> processes = site.processes(survivor);

        site.powerOn(majority);

        await("the statuses of the containers that started without a quorum", () -> {
            String containers = site.run(survivor, "ls /run/k3s/containerd/io.containerd.runtime.v2.task/k8s.io");
            return site.pods().stream()
                    .filter(pod ->
                            pod.isReady() && containers.contains(pod.container().replace("containerd://", "")))
                    .map(Pod::workload)
                    .toList()
                    .containsAll(List.of("single", "traefik", "web"));
        });
        awaitResponse(Target.INGRESS);
        assertThat(site.processes(survivor)).containsAll(processes);
    }

    private List<String> readyHosts(String workload) {
        return site.pods(workload).stream()
                .filter(Pod::isReady)
                .map(Pod::node)
                .sorted()
                .toList();
    }

    private void awaitResponse(Target target) {
        await(
                "a response from the " + target,
                () -> target.request(site.virtualIp(), Duration.ofSeconds(2)).isEmpty());
    }

    private void await(String event, BooleanSupplier condition) {
        Await.until(event, Site.LIMIT, condition, () -> site.pods().toString());
        System.out.println(InstantSource.system().instant() + " " + event);
    }
}
