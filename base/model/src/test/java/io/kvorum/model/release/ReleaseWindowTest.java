package io.kvorum.model.release;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleaseWindowTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"v1.36.0+kvorum2060.02e6280a", "v1.36.0+kvorum1063112.367af447.dirty0a1b2c", "v1.36.0+kvorum1"})
    void aBuildBeforeThePreviousReleaseIsRefusedWithTheRemedy(String version) {
        assertThat(ReleaseWindow.refusal("node h2", version))
                .get()
                .asString()
                .startsWith("node h2 runs " + version)
                .contains("first upgrade it to", ReleaseWindow.PREVIOUS_VERSION);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ReleaseWindow.PREVIOUS_VERSION,
                "v1.37.1+kvorum9000000.1a2b3c4d",
                "v1.36.0+kvorum0",
                "v1.35.2+k3s1",
                "v1.36.0+kvorum99999999999999999999",
                ""
            })
    void laterBuildsAndOtherProgramsAreAccepted(String version) {
        assertThat(ReleaseWindow.refusal("node h2", version)).isEmpty();
    }

    @Test
    void theCurrentReleaseBeginsAfterThePreviousOne() {
        assertThat(ReleaseWindow.CURRENT.isNewerThan(ReleaseWindow.PREVIOUS_VERSION))
                .isTrue();
        assertThat(ReleaseWindow.CURRENT.isNewerThan(
                        "v1.36.0+kvorum%d.1a2b3c4d".formatted(ReleaseWindow.PREVIOUS.firstBuild() + 1)))
                .isFalse();
    }
}
