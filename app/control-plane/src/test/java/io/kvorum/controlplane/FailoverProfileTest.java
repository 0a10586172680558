package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.controllers.manager.OptionalController;
import java.util.List;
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

    @Test
    void replicasSpreadAgainUnlessEdgeFailoverIsOffOrNoProfileApplies() {
        ControllersConfig defaults = ControllersConfig.defaults("", null, List.of("10.42.0.0/16"));

        assertThat(defaults.tuning().disabled()).contains(OptionalController.REPLICA_SPREAD);
        assertThat(FailoverProfile.values())
                .filteredOn(profile -> ControllerArguments.apply(defaults, ControlPlaneSettings.Arguments.NONE, profile)
                        .tuning()
                        .disabled()
                        .contains(OptionalController.REPLICA_SPREAD))
                .containsExactly(FailoverProfile.OFF);
    }
}
