package io.kvorum.kubelet.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.lab.FakeApi;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ApiPodStatusSinkTest {
    @AutoClose
    private final KubernetesClient client = Clients.inProcess(new FakeApi(), List.of());

    private final ObjectApi api = new ObjectApi(client);

    @Test
    void kubeletDoesNotChangeThePodsResourceClaimNames() {
        Pod pod = api.create(new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName("train")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .withPhase("Pending")
                .withMessage("waits")
                .addNewResourceClaimStatus("gpu", "train-gpu-x7k2p")
                .endStatus()
                .build());

        new ApiPodStatusSink(api)
                .publish(pod, new PodStatusBuilder().withPhase("Running").build());

        PodStatus status = api.find(Pod.class, new ObjectKey("default", "train"))
                .orElseThrow()
                .getStatus();
        assertThat(status.getPhase()).isEqualTo("Running");
        assertThat(status.getMessage()).isNull();
        assertThat(status.getResourceClaimStatuses())
                .extracting(each -> each.getResourceClaimName())
                .containsExactly("train-gpu-x7k2p");
    }
}
