package io.kvorum.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.inmemory.InMemoryStore;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.status.ClusterStatus;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfirmedReleaseTest {
    private static final String OLD = ReleaseWindow.PREVIOUS_VERSION;
    private static final String NEW = "v1.36.0+kvorum" + ReleaseWindow.CURRENT.firstBuild() + ".1a2b3c4d";

    private final InMemoryStore store = new InMemoryStore(1 << 20, InstantSource.system());
    private final ConfirmedRelease release = new ConfirmedRelease(store);

    private boolean isOnAfter(ClusterStatus status) {
        release.advance(() -> status);
        return new ConfirmedRelease(store).isOn();
    }

    @Test
    void waitsForTheLastNodeThatCanStillRollBack() {
        ClusterStatus upgraded = SiteStatus.of(Map.of("a", NEW), Map.of("till", NEW));
        release.confirm("a", NEW);
        release.confirm("till", "");
        assertThat(isOnAfter(upgraded)).isFalse();

        release.confirm("till", NEW);

        assertThat(isOnAfter(upgraded)).isTrue();
    }

    @Test
    void aNodeThatHasReturnedToThePreviousReleaseHoldsTheSwitch() {
        release.confirm("a", NEW);
        release.confirm("till", NEW);
        release.confirm("till", OLD);

        assertThat(isOnAfter(SiteStatus.of(Map.of("a", NEW), Map.of("till", OLD))))
                .isFalse();
    }

    @Test
    void anUnknownVersionOrListOfNodesHoldsTheSwitch() {
        release.confirm("a", NEW);

        assertThat(isOnAfter(SiteStatus.of(Map.of("a", NEW, "witness", ""), Map.of())))
                .isFalse();
        assertThat(isOnAfter(SiteStatus.of(Map.of("a", NEW), Map.of(), ProblemKind.NODES_UNKNOWN.of("", ""))))
                .isFalse();
    }

    @Test
    void aNodeOfAnotherProgramDoesNotCount() {
        release.confirm("a", NEW);

        assertThat(isOnAfter(SiteStatus.of(Map.of("a", NEW), Map.of("virtual", "v1.35.0-vk"))))
                .isTrue();
    }

    @Test
    void onceOnItStaysOnAndCostsNoWriteOrStatus() {
        release.confirm("a", NEW);
        assertThat(isOnAfter(SiteStatus.of(Map.of("a", NEW), Map.of()))).isTrue();
        var revision = store.readBarrier();

        release.confirm("b", NEW);
        release.advance(() -> {
            throw new AssertionError("collected the status");
        });

        assertThat(release.isOn()).isTrue();
        assertThat(store.readBarrier()).isEqualTo(revision);
    }
}
