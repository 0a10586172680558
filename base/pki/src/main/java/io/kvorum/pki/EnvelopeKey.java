package io.kvorum.pki;

import java.security.PrivateKey;
import java.security.PublicKey;

/** The passphrase or key that encrypts a secret before it leaves the host. Immutable; {@code toString} hides the secret. */
public sealed interface EnvelopeKey {
    /** A passphrase, which both encrypts and decrypts. */
    record Passphrase(String words) implements EnvelopeKey {
        /** @throws PkiException if the passphrase is too short */
        public Passphrase {
            if (words.length() < 8) {
                throw new PkiException("the passphrase must have at least 8 characters; several words are recommended");
            }
        }

        @Override
        public String toString() {
            return "passphrase";
        }
    }

    /** The recipient's public key: RSA, X25519, or a NIST curve. */
    record Recipient(PublicKey key) implements EnvelopeKey {
        @Override
        public String toString() {
            return "recipient";
        }
    }

    /** The private key that decrypts what was encrypted with its public key. */
    record Holder(PrivateKey key) implements EnvelopeKey {
        @Override
        public String toString() {
            return "holder";
        }
    }
}
