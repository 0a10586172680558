package io.kvorum.model.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProblemKindTest {
    @Test
    void onlyTheLogOfACrashingServiceIncludesTheLinesOfSystemd() {
        assertThat(Stream.of(ProblemKind.values())
                        .filter(kind -> kind.command().startsWith("journalctl "))
                        .filter(kind -> !kind.command().startsWith("journalctl -t k3s ")))
                .containsExactly(ProblemKind.SERVICE_CRASHING);
    }
}
