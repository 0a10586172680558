package io.kvorum.apiserver.requestmetrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CodeCountsTest {
    @Test
    void statusCodesBeyondTheLimitAreCountedByStatusClass() {
        CodeCounts counts = new CodeCounts();
        IntStream.range(400, 600).forEach(counts::increment);

        Map<String, Long> found = new TreeMap<>();
        counts.forEach(found::put);
        assertThat(found)
                .hasSize(CodeCounts.MAX_CODES + 1)
                .containsEntry("404", 1L)
                .containsEntry("500", 100L);
    }
}
