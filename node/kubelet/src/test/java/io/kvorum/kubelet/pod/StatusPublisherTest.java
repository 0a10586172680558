package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.model.IpFamily;
import io.kvorum.network.LocalPods;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusPublisherTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Pod POD = new PodBuilder()
            .withNewMetadata()
            .withNamespace("default")
            .withName("ledger-0")
            .withUid("1")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .withStatus(status("True"))
            .build();

    private volatile boolean isApiDown;

    private final PodStatusSink sink = new PodStatusSink() {
        @Override
        public void publish(Pod pod, PodStatus status) {
            if (isApiDown) {
                throw new KubernetesClientException("unavailable", 503, null);
            }
        }

        @Override
        public void delete(Pod pod) {
            throw new UnsupportedOperationException();
        }
    };

    @Test
    void podIsStartingUntilTheApiServerHasStoredItsReadiness() throws InterruptedException {
        var localPods = new LocalPods(List.of(IpFamily.IPV4));
        try (var publisher = new StatusPublisher(sink, localPods)) {
            publisher.publish(POD, status("False"));
            publisher.flush(LIMIT);
            localPods.markReported();
            assertThat(publisher.hasStartingPods()).isTrue();

            isApiDown = true;
            publisher.publish(POD, status("True"));
            assertThat(publisher.hasStartingPods()).isTrue();

            isApiDown = false;
            publisher.flush(LIMIT);
            assertThat(publisher.hasStartingPods()).isFalse();
        }
    }

    private static PodStatus status(String ready) {
        return new PodStatusBuilder()
                .withPhase("Running")
                .withPodIP("10.42.2.4")
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .build();
    }
}
