package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import io.kvorum.model.TlsRules;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TlsArgumentsTest {
    private static final String SUITE = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";

    private static TlsRules etcd(Map<String, String> arguments) {
        return new EtcdArguments(arguments).tls();
    }

    @Test
    void defaultsApplyWithoutArguments() {
        assertThat(etcd(Map.of())).isEqualTo(TlsRules.STANDARD);
        assertThat(ApiSettings.tls(Map.of())).isEqualTo(TlsRules.STANDARD);
    }

    @Test
    void minimumVersionUsesEachComponentsSpelling() {
        assertThat(etcd(Map.of("tls-min-version", "TLS1.3")).versions()).containsExactly("TLSv1.3");
        assertThat(ApiSettings.tls(Map.of("tls-min-version", "VersionTLS13")).versions())
                .containsExactly("TLSv1.3");

        assertThatThrownBy(() -> etcd(Map.of("tls-min-version", "1.3")))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("TLS1.2 or TLS1.3");
    }

    @Test
    void configuredSuitesAreAddedToTheTls13Suites() {
        assertThat(etcd(Map.of("cipher-suites", SUITE + ", TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305"))
                        .cipherSuites())
                .contains("TLS_AES_128_GCM_SHA256")
                .endsWith(SUITE, "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
        assertThat(ApiSettings.tls(Map.of("tls-cipher-suites", SUITE)).cipherSuites())
                .endsWith(SUITE);

        assertThatThrownBy(() -> etcd(Map.of("cipher-suites", "ECDHE-ECDSA-AES256-GCM-SHA384")))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("unknown cipher suite");
        assertThatThrownBy(() -> etcd(Map.of("cipher-suites", SUITE, "tls-min-version", "TLS1.3")))
                .isInstanceOf(OperatorError.class);
    }
}
