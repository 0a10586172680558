package io.kvorum.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterCaTrustManagerTest {
    @ParameterizedTest
    @CsvSource({
        "kube-apiserver, kubernetes.default, true",
        "k3s, kubernetes.default, true",
        "kube-apiserver, 10.0.0.1, false",
        "kubernetes.default, kubernetes.default, false",
        "system:node:h3, kubernetes.default, false"
    })
    void kubeletCertificateIsNotAcceptedAsAnApiServers(
            String subject, String san, boolean isAccepted, @TempDir Path directory) {
        var ca = CertificateAuthority.openOrCreate(directory, "ca", "ca", InstantSource.system());
        X509Certificate[] chain =
                ca.issue(LeafProfile.server(subject, List.of(san))).chain().toArray(X509Certificate[]::new);

        Throwable failure =
                catchThrowable(() -> new ClusterCaTrustManager(ca.chain()).checkServerTrusted(chain, "ECDHE_ECDSA"));

        assertThat(failure == null).isEqualTo(isAccepted);
    }
}
