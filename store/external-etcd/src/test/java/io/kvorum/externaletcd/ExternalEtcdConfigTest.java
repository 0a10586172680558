package io.kvorum.externaletcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalEtcdConfigTest {
    private static ExternalEtcdConfig of(String endpoint) {
        return ExternalEtcdConfig.of(endpoint, ExternalEtcdConfig.TlsFiles.NONE, "one");
    }

    @Test
    void endpointsAreSeparatedByCommas() {
        assertThat(of("https://a:2379, https://[::1]:2381,http://c/").endpoints())
                .containsExactly(
                        URI.create("https://a:2379"), URI.create("https://[::1]:2381"), URI.create("http://c:2379"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", ",", "a:2379", "ftp://a:2379", "https://", "https://a b:2379", "https://u:secret@a:2379"})
    void invalidEndpointIsRejectedWithTheExpectedForm(String endpoint) {
        assertThatThrownBy(() -> of(endpoint))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("https://host:2379")
                .hasMessageNotContaining("secret");
    }
}
