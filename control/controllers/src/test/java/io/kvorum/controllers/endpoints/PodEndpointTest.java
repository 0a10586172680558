package io.kvorum.controllers.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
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
    @CsvSource({"127.0.0.1,true", "10.42.0.5,false"})
    void aLoopbackPodIpIsRecognized(String reported, boolean isLoopback) {
        Pod pod =
                new PodBuilder().withNewStatus().withPodIP(reported).endStatus().build();

        assertThat(PodEndpoint.hasLoopbackAddress(pod)).isEqualTo(isLoopback);
        assertThat(address(reported)).contains(reported);
    }
}
