package io.kvorum.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemPrivateKeyTest {
    @TempDir
    private Path directory;

    @Test
    void aSec1EllipticCurveKeyIsReadAfterItsParameters() throws Exception {
        Path file = directory.resolve("client.key");
        Files.writeString(file, """
                -----BEGIN EC PARAMETERS-----
                BggqhkjOPQMBBw==
                -----END EC PARAMETERS-----
                -----BEGIN EC PRIVATE KEY-----
                MHcCAQEEIBi4lbUBA/Lryv2D+OaQNoJzmw7v+ugvIot4LYkZElswoAoGCCqGSM49
                AwEHoUQDQgAEs+YBi2e5bJtBA9Ict+TabgjuNq+vGcmVDW+fDFxMBIyYfhzRgp4/
                PMcyCjqGfm9JHqwR2ZxwSWVFwQo8hbByGg==
                -----END EC PRIVATE KEY-----
                """);

        assertThat(Pem.firstPrivateKey(file)).isInstanceOf(ECPrivateKey.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "Ed25519"})
    void aPkcs8KeyIsRead(String algorithm) throws Exception {
        PrivateKey key =
                KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPrivate();
        Path file = Files.writeString(
                directory.resolve("client.key"),
                "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
                        .formatted(Base64.getMimeEncoder().encodeToString(key.getEncoded())));

        assertThat(Pem.firstPrivateKey(file)).isEqualTo(key);
    }

    @Test
    void aFileWithoutAKeyIsRejected() throws Exception {
        Path file = Files.writeString(directory.resolve("client.key"), "nothing");

        assertThatThrownBy(() -> Pem.firstPrivateKey(file))
                .isInstanceOf(PkiException.class)
                .hasMessageContaining("contains no PEM-encoded private key");
    }
}
