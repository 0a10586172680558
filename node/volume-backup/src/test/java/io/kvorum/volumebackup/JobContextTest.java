package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobContextTest {
    @Test
    void volumesAreGroupedThroughChainsOfPods() {
        Map<String, List<String>> pods =
                Map.of("a", List.of("1"), "b", List.of("2"), "unused", List.of(), "both", List.of("1", "2"));

        assertThat(JobContext.groups(List.of("a", "b", "unused", "both"), pods::get))
                .containsExactly(List.of("unused"), List.of("a", "b", "both"));
    }
}
