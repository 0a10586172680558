package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverProfileTest {
    @ParameterizedTest
    @CsvSource({"DEFAULT,,true", "DEFAULT,16s,true", "DEFAULT,2m,false", "ON,2m,true", "OFF,,false"})
    void longerGracePeriodTurnsOnlyTheDefaultOff(FailoverProfile profile, String grace, boolean expected) {
        assertThat(profile.reportsOutages(grace == null ? Map.of() : Map.of("node-monitor-grace-period", grace)))
                .isEqualTo(expected);
    }

    @Test
    void podsAreHeldDespiteTheClustersDefaultTolerationsUnlessTheFlagIsFalse() {
        Map<String, String> arguments = Map.of("default-unreachable-toleration-seconds", "20");

        assertThat(FailoverProfile.DEFAULT.heldTolerationSeconds(arguments)).containsOnly(20L, 300L);
        assertThat(FailoverProfile.OFF.heldTolerationSeconds(arguments)).isEmpty();
    }
}
