package io.kvorum.kinds.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsKeyPairTest {
    private static final String CERTIFICATE =
            "MIIBbDCCAROgAwIBAgIUMzWX3lTUyDGDnGMBih9U8YohRfwwCgYIKoZIzj0EAwIwDDEKMAgGA1UEAwwBYTAeFw0yNjEyMjYxNjI0NDBaFw0yNjEyMjcxNjI0NDBaMAwxCjAIBgNVBAMMAWEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQ1wIkjTtwJlTIi2FcN6eH9jXbMHuAJVjt34+2yENMgcMEcYupkHbig8AqsBOIQplwoy0suiBriohdzJCzvo4iFo1MwUTAdBgNVHQ4EFgQU+bieAS66wCtCwK2BSqX5VvQbbY0wHwYDVR0jBBgwFoAU+bieAS66wCtCwK2BSqX5VvQbbY0wDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNHADBEAiBcz257NgwpBUIMfCAGRigWuOQOPXvrIE5dP5p6QAteMwIgee3JLXKz0fACZjhVEiwj0UQqTDs1nARCyl2rg0WG1Mo=";

    static byte[] pem(String type, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(type, Base64.getMimeEncoder().encodeToString(der), type)
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static KeyPair generate(String algorithm) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("RSA")) {
            generator.initialize(1024);
        }
        return generator.generateKeyPair();
    }

    /** A fixed certificate with its public key replaced; its signature is not checked. */
    private static byte[] certificate(KeyPair keys) {
        Der template = Der.parse(Base64.getDecoder().decode(CERTIFICATE));
        byte[][] fields = new byte[7][];
        Arrays.setAll(
                fields,
                i -> i == 6
                        ? keys.getPublic().getEncoded()
                        : template.item(0).item(i).encoded());
        return pem(
                "CERTIFICATE",
                Der.encode(
                        Der.SEQUENCE,
                        Der.encode(Der.SEQUENCE, fields),
                        template.item(1).encoded(),
                        template.item(2).encoded()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519"})
    void acceptsOnlyTheMatchingPkcs8Key(String algorithm) throws GeneralSecurityException {
        KeyPair keys = generate(algorithm);

        assertThat(TlsKeyPair.problem(
                        certificate(keys), pem("PRIVATE KEY", keys.getPrivate().getEncoded())))
                .isEmpty();
        assertThat(TlsKeyPair.problem(
                        certificate(keys),
                        pem("PRIVATE KEY", generate(algorithm).getPrivate().getEncoded())))
                .contains("tls: private key does not match public key");
        assertThat(TlsKeyPair.problem(certificate(keys), pem("PRIVATE KEY", new byte[] {1})))
                .contains("tls: failed to parse private key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void acceptsAPkcs1OrSec1Key(String algorithm) throws GeneralSecurityException {
        KeyPair keys = generate(algorithm);
        byte[] wrapped = Der.parse(keys.getPrivate().getEncoded()).item(2).encoded();
        int header = wrapped[1] < 0 ? 2 + (wrapped[1] & 0x7f) : 2;
        byte[] key = Arrays.copyOfRange(wrapped, header, wrapped.length);

        assertThat(TlsKeyPair.problem(certificate(keys), pem(algorithm + " PRIVATE KEY", key)))
                .isEmpty();
    }
}
