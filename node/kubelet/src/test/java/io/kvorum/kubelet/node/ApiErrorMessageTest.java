package io.kvorum.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ApiErrorMessageTest {
    @Test
    void aRejectionIsReportedWithTheServersMessage() {
        var rejected = new KubernetesClientException(new StatusBuilder()
                .withCode(503)
                .withMessage("no quorum of members since 12:00")
                .build());

        assertThat(ApiErrorMessage.of(rejected)).isEqualTo("no quorum of members since 12:00");
    }

    @Test
    void aLostConnectionIsReportedWithItsCause() {
        var lost = new KubernetesClientException("An error has occurred.", new IOException("connection reset"));

        assertThat(ApiErrorMessage.of(lost))
                .isEqualTo("An error has occurred. (java.io.IOException: connection reset)");
    }

    @Test
    void otherFailuresAreReportedUnchanged() {
        assertThat(ApiErrorMessage.of(new IllegalStateException("node object vanished")))
                .isEqualTo("node object vanished");
    }
}
