package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailoverProfileTest {
    @Test
    void edgeProfileRenewsLeasesNoMoreOftenThanUpstream() {
        FailoverProfile edge = FailoverProfile.of(true);

        assertThat(edge.leaseRenewal()).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void defaultProfileMatchesUpstream() {
        FailoverProfile standard = FailoverProfile.of(false);

        assertThat(standard.nodeGrace()).isEqualTo(Duration.ofSeconds(40));
        assertThat(standard.lostNodes().unreachableSeconds()).isEqualTo(300);
        assertThat(standard.hostSilence()).isEmpty();
    }
}
