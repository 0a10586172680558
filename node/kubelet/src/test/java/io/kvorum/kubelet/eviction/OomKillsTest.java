package io.kvorum.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class OomKillsTest {
    private static final Instant KILL = Instant.parse("2027-01-10T12:21:34Z");

    private static Pod killed(String resources) {
        return new KubernetesSerialization().unmarshal("""
                metadata: {name: leak}
                spec: {containers: [{name: main, resources: %s}]}
                status: {containerStatuses: [{name: main, lastState: {terminated: {reason: OOMKilled, finishedAt: "%s"}}}]}
                """.formatted(resources, KILL), Pod.class);
    }

    @Test
    void aKillCountsAlsoIfItsStatusIsLate() {
        assertThat(OomKills.hasExhaustedNode(killed("{}"), KILL.plusSeconds(90)))
                .isTrue();
        assertThat(OomKills.hasExhaustedNode(killed("{}"), KILL.plusSeconds(3600)))
                .isFalse();
    }

    @Test
    void aContainerThatReachesItsOwnLimitHasNotExhaustedTheNode() {
        assertThat(OomKills.hasExhaustedNode(killed("{limits: {memory: 64Mi}}"), KILL.plusSeconds(1)))
                .isFalse();
    }
}
