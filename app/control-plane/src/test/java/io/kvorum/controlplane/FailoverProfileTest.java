package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailoverProfileTest {
    @Test
    void edgeProfileReschedulesWithin30SecondsAndToleratesOneMissedRenewal() {
        FailoverProfile edge = FailoverProfile.of(true);

        assertThat(edge.expected()).isLessThanOrEqualTo(Duration.ofSeconds(30));
        assertThat(edge.nodeGrace()).isGreaterThanOrEqualTo(edge.leaseRenewal().multipliedBy(3));
    }

    @Test
    void defaultProfileMatchesUpstream() {
        FailoverProfile standard = FailoverProfile.of(false);

        assertThat(standard.nodeGrace()).isEqualTo(Duration.ofSeconds(40));
        assertThat(standard.lostNodes().unreachableSeconds()).isEqualTo(300);
    }
}
