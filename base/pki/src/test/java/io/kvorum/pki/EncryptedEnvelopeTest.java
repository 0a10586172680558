package io.kvorum.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptedEnvelopeTest {
    private static final byte[] SECRET = "K10abc::server:password".getBytes(StandardCharsets.UTF_8);
    private static final EnvelopeKey WORDS = new EnvelopeKey.Passphrase("correct horse battery");

    @Test
    void onlyTheSamePassphraseDecrypts() {
        String envelope = EncryptedEnvelope.close(SECRET, WORDS);

        assertThat(envelope).doesNotContain("password");
        assertThat(EncryptedEnvelope.open(envelope, WORDS)).hasValue(SECRET);
        assertThat(EncryptedEnvelope.open(envelope, new EnvelopeKey.Passphrase("correct horse batterz")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "X25519"})
    void privateKeyDecryptsAnEnvelopeEncryptedWithItsPublicKey(String algorithm) throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance(algorithm).generateKeyPair();
        KeyPair others = KeyPairGenerator.getInstance(algorithm).generateKeyPair();

        String envelope = EncryptedEnvelope.close(SECRET, new EnvelopeKey.Recipient(keys.getPublic()));

        assertThat(EncryptedEnvelope.open(envelope, new EnvelopeKey.Holder(keys.getPrivate())))
                .hasValue(SECRET);
        assertThat(EncryptedEnvelope.open(envelope, new EnvelopeKey.Holder(others.getPrivate())))
                .isEmpty();
        assertThatThrownBy(() -> EncryptedEnvelope.open(envelope, WORDS)).hasMessageContaining("private key");
    }

    @Test
    void modifiedHeaderOrContentIsDetected() {
        String envelope = EncryptedEnvelope.close(SECRET, WORDS);
        String otherHead = envelope.replace("\"cost\":16", "\"cost\":16,\"more\":1");
        int last = envelope.lastIndexOf('"') - 6;
        char changed = envelope.charAt(last) == 'A' ? 'B' : 'A';
        String otherContent = envelope.substring(0, last) + changed + envelope.substring(last + 1);

        assertThat(EncryptedEnvelope.open(otherHead, WORDS)).isEmpty();
        assertThat(EncryptedEnvelope.open(otherContent, WORDS)).isEmpty();
        assertThatThrownBy(() -> EncryptedEnvelope.open("[]", WORDS)).isInstanceOf(PkiException.class);
    }

    @Test
    void envelopeWithExcessiveScryptCostIsRejected() {
        String greedy = EncryptedEnvelope.close(SECRET, WORDS).replace("\"cost\":16", "\"cost\":30");

        assertThat(EncryptedEnvelope.open(greedy, WORDS)).isEmpty();
    }

    @Test
    void passphraseIsHiddenAndHasAMinimumLength() {
        assertThat(WORDS.toString()).doesNotContain("horse");
        assertThatThrownBy(() -> new EnvelopeKey.Passphrase("short")).isInstanceOf(PkiException.class);
    }
}
