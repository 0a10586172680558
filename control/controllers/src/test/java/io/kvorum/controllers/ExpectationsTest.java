package io.kvorum.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.ObjectKey;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExpectationsTest {
    private static final ObjectKey KEY = new ObjectKey("default", "web");

    private Duration now = Duration.ZERO;
    private final NavigableMap<Duration, ObjectKey> looks = new TreeMap<>();
    private final Expectations expectations =
            new Expectations((key, delay) -> looks.put(now.plus(delay), key), () -> now.toNanos());

    private void goOnToNextLook() {
        now = looks.higherKey(now);
    }

    @Test
    void unobservedCreationCausesARequeue() {
        expectations.expectCreation(KEY);
        assertThat(expectations.areMet(KEY)).isFalse();

        goOnToNextLook();

        assertThat(looks).containsEntry(now, KEY);
        assertThat(expectations.areMet(KEY)).isTrue();
    }

    @Test
    void earlyRequeueIsFollowedByAnother() {
        expectations.expectCreation(KEY);
        now = Duration.ofMinutes(3);
        looks.clear(); // a queue keeps the earliest of several delays
        expectations.expectCreation(KEY);
        looks.clear();
        now = Duration.ofMinutes(5);
        assertThat(expectations.areMet(KEY)).isFalse();

        goOnToNextLook();

        assertThat(expectations.areMet(KEY)).isTrue();
    }

    @Test
    void abandonedExpectationCausesNoFurtherDelay() {
        expectations.expectCreation(KEY);
        goOnToNextLook();
        expectations.areMet(KEY);

        expectations.expectCreation(KEY);
        expectations.creationEnded(KEY);

        assertThat(expectations.areMet(KEY)).isTrue();
    }

    @Test
    void observedExpectationIsMet() {
        expectations.expectCreation(KEY);
        expectations.creationEnded(KEY);

        assertThat(expectations.areMet(KEY)).isTrue();
    }
}
