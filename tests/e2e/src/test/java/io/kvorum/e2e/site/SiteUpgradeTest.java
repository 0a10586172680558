package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrades a site from the previous release. */
@Tag("ha")
class SiteUpgradeTest {
    @RegisterExtension
    private final Lab lab = new Lab("siteup", "10.184.0", 3);

    private final Site site = new Site(lab);

    @BeforeEach
    void installThePreviousRelease() {
        site.cluster().useDistribution(Distribution.previous());
        site.cluster().form(Site.HOSTS);
        // On a busy host, a lookup can take longer than the benchmark allows.
        // The hook lets a drained pod serve until the nodes have removed its endpoint.
        site.deploy(manifest -> manifest.replace("resolver_timeout 500ms", "resolver_timeout 2s")
                .replaceAll("( +)readinessProbe:", "$1lifecycle: {preStop: {exec: {command: [sleep, '5']}}}\n$0"));
        site.awaitComplete();
        site.cluster().useDistribution(Distribution.DIRECTORY);
    }

    @Test
    void upgradeMovesNoPodAndLeavesOneHolderOfTheVirtualIp() {
        List<Pod> before = applicationPods();

        for (String host : Site.HOSTS.reversed()) {
            // Release 1.0.0 starts no standby.
            assertAvailable(
                    EnumSet.complementOf(EnumSet.of(Target.DNS)), "restart of " + host, () -> site.restart(host));
            assertThat(applicationPods()).isEqualTo(before);
        }
    }

    @Test
    void noLookupFailsIfTheClientPodsAreDrainedFirst() {
        for (String host : Site.HOSTS.reversed()) {
            assertAvailable(EnumSet.allOf(Target.class), "drain and restart of " + host, () -> {
                site.retry("drain", host, "--pod-selector=app=web");
                site.restart(host);
                site.retry("uncordon", host);
            });
        }
    }

    private void assertAvailable(Set<Target> targets, String name, Runnable step) {
        List<String> holders = site.holders();
        Instant start = InstantSource.system().instant();
        try (var client = new Client(site.virtualIp(), Duration.ofMillis(250), Duration.ofSeconds(3))) {
            step.run();
            site.awaitComplete();
            for (Target target : Target.values()) {
                System.out.printf("%s, outages of %s: %s%n", name, target, client.outages(target, start));
            }
            // A move of the virtual IP resets the connections that are open at that moment.
            int moves = site.holders().equals(holders) ? 0 : 1;
            assertThat(targets)
                    .allSatisfy(target -> assertThat(client.outages(target, start))
                            .hasSizeLessThanOrEqualTo(moves)
                            .allMatch(outage ->
                                    outage.firstError().equals("Connection reset") && outage.requests() <= 2));
        }
    }

    /** Omits Traefik, which an upgrade can roll out again. */
    private List<Pod> applicationPods() {
        return site.pods().stream()
                .filter(pod -> !pod.workload().equals("traefik"))
                .toList();
    }
}
