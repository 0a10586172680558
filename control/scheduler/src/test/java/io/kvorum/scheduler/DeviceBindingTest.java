package io.kvorum.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodResourceClaims;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeviceBindingTest {
    private static final ObjectKey CARD = new ObjectKey("default", "card");

    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final KubernetesClient client = Clients.inProcess(server, List.of());
    private final ObjectApi api = new ObjectApi(client);
    private final DevicesState state = new DevicesState((_, _, _) -> true);
    private final DeviceBinding binding = new DeviceBinding(api, state);
    private final Pod pod = ResourceClaimPlacementTest.claiming("card");

    @BeforeEach
    void aClaimHasDevicesElsewhere() {
        state.changed(null, api.create(ResourceClaimPlacementTest.allocated("card", "elsewhere")));
    }

    @AfterEach
    void close() {
        client.close();
        server.shutDown();
    }

    private boolean hasDevices() {
        return PodResourceClaims.isAllocated(state.view().claims().get(CARD));
    }

    @Test
    void noPodIsBoundWithDevicesThatAreBeingDeallocated() {
        List<ObjectKey> withheld = state.withhold(pod);
        assertThat(withheld).containsExactly(CARD);
        assertThat(state.view().promised()).containsExactly(CARD);

        binding.release(pod, withheld);

        assertThat(state.view().promised()).isEmpty();
        assertThat(hasDevices()).isFalse();
    }

    @Test
    void aClaimThatKeepsItsDevicesCanBeUsedAgain() {
        List<ObjectKey> withheld = state.withhold(pod);
        server.rejectOnce("PUT /apis/resource.k8s.io/v1/namespaces/default/resourceclaims/card/status");

        assertThatThrownBy(() -> binding.release(pod, withheld)).isInstanceOf(KubernetesClientException.class);

        assertThat(state.view().promised()).isEmpty();
        assertThat(hasDevices()).isTrue();
    }
}
