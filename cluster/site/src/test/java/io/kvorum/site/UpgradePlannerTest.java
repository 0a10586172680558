package io.kvorum.site;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.inmemory.InMemoryStore;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.site.release.ReleaseSource;
import io.kvorum.snapshot.s3.ProxyRules;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpgradePlannerTest {
    private static final String TOO_OLD = "v1.36.0+kvorum2060.02e6280a";

    private static void start(String version, String versionOfAgent) throws IOException {
        var planner = new UpgradePlanner(
                new SiteRecord(new InMemoryStore(1 << 20, InstantSource.system())),
                () -> SiteStatus.of(Map.of("a", ReleaseWindow.PREVIOUS_VERSION), Map.of("till", versionOfAgent)),
                new ReleaseSource(() -> "", ProxyRules.NONE),
                "a",
                "https://192.0.2.1:6443");
        planner.start(new UpgradePlanner.Request(version, "", false, false), false);
    }

    @Test
    void aNodeOutsideTheWindowStopsTheUpgradeAndGetsItsStep() {
        assertThatThrownBy(() -> start("v1.36.0+kvorum9000000.1a2b3c4d", TOO_OLD))
                .hasMessageContainingAll(
                        "node till runs " + TOO_OLD, "first upgrade it to", ReleaseWindow.PREVIOUS_VERSION);
    }

    @Test
    void aReleaseOutsideTheWindowIsNoTarget() {
        assertThatThrownBy(() -> start(TOO_OLD, ReleaseWindow.PREVIOUS_VERSION))
                .hasMessageContainingAll(TOO_OLD + " is too old", ReleaseWindow.PREVIOUS_VERSION);
    }
}
