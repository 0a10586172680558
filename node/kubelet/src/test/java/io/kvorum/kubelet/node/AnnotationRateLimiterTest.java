package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AnnotationRateLimiterTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static SortedMap<String, String> ports(String ports) {
        return new TreeMap<>(Map.of("ports", ports));
    }

    @Test
    void aChangeIsWrittenAtOnceAndTheNextOneAfterAPause() {
        AnnotationRateLimiter changes = new AnnotationRateLimiter();
        changes.registered(ports("22"));

        assertThat(changes.areDue(ports("22"), START)).isFalse();
        assertThat(changes.areDue(ports("22,80"), START)).isTrue();
        changes.written(ports("22,80"), START);
        assertThat(changes.areDue(ports("22,80,1234"), START.plusSeconds(2))).isFalse();
        assertThat(changes.areDue(ports("22,80,4321"), START.plusSeconds(30))).isTrue();
    }

    @Test
    void socketsAreCheckedEveryTenSecondsAndAfterTheClockIsSetBack() {
        AnnotationRateLimiter changes = new AnnotationRateLimiter();

        assertThat(changes.isLookDue(START)).isTrue();
        assertThat(changes.isLookDue(START.plusSeconds(2))).isFalse();
        assertThat(changes.isLookDue(START.plusSeconds(10))).isTrue();
        assertThat(changes.isLookDue(START.minusSeconds(3600))).isTrue();
    }
}
