package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upgrades a site from the release whose distribution the variable KVORUM_PREVIOUS names. */
@Tag("ha")
class SiteUpgradeTest {
    @RegisterExtension
    private final Lab lab = new Lab("siteup", "10.184.0", 3);

    private final Site site = new Site(lab);

    @Test
    void upgradeMovesNoPodAndLeavesOneHolderOfTheVirtualIp() {
        String previous = System.getenv("KVORUM_PREVIOUS");
        assumeTrue(previous != null, "run ./dev site-upgrade");
        site.cluster().useDistribution(Path.of(previous));
        site.cluster().form(Site.HOSTS);
        site.deploy();
        site.awaitComplete();
        List<Pod> before = applicationPods();

        site.cluster().useDistribution(Distribution.DIRECTORY);
        site.cluster().addFlag("--edge-failover");
        for (String host : Site.HOSTS.reversed()) {
            upgrade(host);

            assertThat(applicationPods()).isEqualTo(before);
        }
    }

    private void upgrade(String host) {
        Instant start = InstantSource.system().instant();
        try (var client = new Client(site.virtualIp(), Duration.ofMillis(250), Duration.ofSeconds(3))) {
            site.restart(host);
            site.awaitComplete();
            for (Target target : Target.values()) {
                System.out.printf("upgrade of %s, outages of %s: %s%n", host, target, client.outages(target, start));
                // A node's pods have no cluster DNS while its process restarts.
                if (target != Target.DNS) {
                    assertThat(client.outages(target, start))
                            .as("outages of %s", target)
                            .isEmpty();
                }
            }
        }
    }

    /** Omits Traefik, which an upgrade can roll out again. */
    private List<Pod> applicationPods() {
        return site.pods().stream()
                .filter(pod -> !pod.workload().equals("traefik"))
                .toList();
    }
}
