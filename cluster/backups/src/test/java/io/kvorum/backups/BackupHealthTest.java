package io.kvorum.backups;

import static io.kvorum.backups.Samples.NOW;
import static io.kvorum.backups.Samples.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.state.TargetState;
import io.kvorum.model.health.HealthProblem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupHealthTest {
    @Test
    void overdueVolumesAreNamedWithTheirAge() {
        Instant later = NOW.plus(Duration.ofHours(30));
        TargetState state = TargetState.INITIAL.saved(
                later, Map.of("a", new TargetState.Copy(NOW, "frozen"), "b", new TargetState.Copy(later, "frozen")));

        assertThat(problems(state, later))
                .containsExactly("peers has no recent backup of shop/a (30 h old), shop/c (none).");
    }

    @Test
    void newVolumesAreNotOverdue() {
        assertThat(problems(TargetState.INITIAL.saved(NOW, Map.of()), NOW.plusSeconds(3600)))
                .isEmpty();
    }

    private static List<String> problems(TargetState state, Instant now) {
        return BackupHealth.problems(
                        "peers",
                        state,
                        List.of(volume("a"), volume("b"), volume("c")),
                        Optional.of(Duration.ofHours(25)),
                        now)
                .stream()
                .map(HealthProblem::message)
                .toList();
    }
}
