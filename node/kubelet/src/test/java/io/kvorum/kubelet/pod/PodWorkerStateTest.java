package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import org.junit.jupiter.api.Test;

class PodWorkerStateTest {
    private static final PodStatus SUCCEEDED =
            new PodStatusBuilder().withPhase("Succeeded").build();
    private static final PodWorkerState ACTIVE = new PodWorkerState.Active();

    @Test
    void terminationAndReleaseGiveTheSameStateInEitherOrder() {
        PodWorkerState state = ACTIVE.terminated(SUCCEEDED).released();

        assertThat(state).isEqualTo(ACTIVE.released().terminated(SUCCEEDED));
        assertThat(state.finalStatus()).contains(SUCCEEDED);
        assertThat(state.holdsVolumes()).isFalse();
    }

    @Test
    void illegalTransitionsAreRejected() {
        assertThatThrownBy(() -> ACTIVE.terminated(SUCCEEDED).terminated(SUCCEEDED))
                .hasMessageContaining("from Terminated");
        assertThatThrownBy(() -> new PodWorkerState.Removed().released()).hasMessageContaining("from Removed");
    }
}
