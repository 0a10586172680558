package io.kvorum.status.doctor.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PathMtuTest {
    @Test
    void findsTheExactPathMtu() {
        for (int limit : List.of(68, 576, 1400, 1499, 1500)) {
            assertThat(PathMtu.largest(1500, bytes -> bytes <= limit)).isEqualTo(limit);
        }
    }

    @Test
    void lossOfTheFirstPacketsIsNotMistakenForAnMtuLimit() {
        Set<Integer> tried = new HashSet<>();
        assertThat(PathMtu.largest(1500, bytes -> bytes < 1500 || !tried.add(bytes)))
                .isEqualTo(1500);
    }
}
