package io.kvorum.controllers.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PodEndpointTest {
    private static Optional<String> address(String reported) {
        return new PodEndpoint(
                        new PodBuilder()
                                .withNewStatus()
                                .withPodIP(reported)
                                .endStatus()
                                .build(),
                        List.of())
                .address("IPv4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "169.254.1.1", "224.0.0.1", "web"})
    void aPodIpThatEndpointsCannotHaveIsOmitted(String reported) {
        assertThat(address(reported)).isEmpty();
        assertThat(address("10.42.0.5")).contains("10.42.0.5");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1,10.0.0.1,false", "127.0.0.1,127.0.0.1,true", "10.42.0.5,10.0.0.1,true"})
    void aLoopbackPodIpNeedsAnApiServerOnLoopback(String reported, String apiServer, boolean isAccepted) {
        Pod pod =
                new PodBuilder().withNewStatus().withPodIP(reported).endStatus().build();
        EndpointSlice slice = new EndpointSliceBuilder()
                .addNewEndpoint()
                .withAddresses(apiServer)
                .endEndpoint()
                .build();

        assertThat(PodEndpoint.isAccepted(pod, _ -> Optional.of(slice))).isEqualTo(isAccepted);
        assertThat(address(reported)).contains(reported);
    }
}
