package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.junit.jupiter.api.Test;

class ApiErrorsTest {
    @Test
    void terminatingNamespaceIsDistinguishedFromOtherRejections() {
        var terminating = forbidden("unable to create new content in namespace shop because it is being terminated");
        var quota = forbidden("exceeded quota: q");

        assertThat(ApiErrors.isNamespaceTerminating(terminating)).isTrue();
        assertThat(ApiErrors.isNamespaceTerminating(quota)).isFalse();
        assertThat(ApiErrors.message(quota)).isEqualTo("exceeded quota: q");
    }

    private static KubernetesClientException forbidden(String message) {
        return new KubernetesClientException(
                "Failure executing: POST",
                403,
                new StatusBuilder().withMessage(message).build());
    }
}
