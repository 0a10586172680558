package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PullFailureTest {
    private static final String URL = "https://shop.example/v2/till/manifests/latest";

    private static PullFailure of(String image, String cause) {
        return PullFailure.of("failed to pull and unpack image \"%1$s\": failed to resolve reference \"%1$s\": %2$s"
                .formatted(image, cause));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "failed to do request: Head \"" + URL + "\": dial tcp 10.0.0.4:443: i/o timeout",
                "failed to do request: Head \"" + URL + "\": dial tcp: lookup shop.example: no such host",
                "failed to do request: Head \"" + URL + "\": net/http: TLS handshake timeout",
                "failed to do request: Head \"" + URL
                        + "\": tls: failed to verify certificate: x509: unknown authority",
                "failed to do request: Head \"" + URL + "\": EOF",
                "unexpected status from HEAD request to " + URL + ": 503 Service Unavailable"
            })
    void aRegistryThatServesNothingIsUnreachable(String cause) {
        assertThat(of("shop.example/unauthorized:latest", cause)).isEqualTo(PullFailure.UNREACHABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop.example/till:latest: not found",
                "pull access denied, repository does not exist or may require authorization: no basic auth credentials",
                "unexpected status from HEAD request to " + URL + ": 401 Unauthorized",
                "unexpected status from HEAD request to " + URL + ": 403 Forbidden",
                "write /var/lib/rancher/k3s/agent/containerd/data: no space left on device"
            })
    void aRefusalOrAnUnknownCauseIsObeyed(String cause) {
        assertThat(of("shop.example/x509:latest", cause)).isEqualTo(PullFailure.OTHER);
    }

    @Test
    void aRateLimitIsNoRefusal() {
        assertThat(of("nginx", "unexpected status from HEAD request to " + URL + ": 429 Too Many Requests"))
                .isEqualTo(PullFailure.THROTTLED);
    }
}
