package io.kvorum.secretsencryption;

import java.util.Locale;
import java.util.Optional;

/** The stage of a key rotation, with K3s's names. */
enum RotationStage {
    START,
    /** A new key exists, and only decrypts. */
    PREPARE,
    /** The new key encrypts. */
    ROTATE,
    REENCRYPT_REQUEST,
    /** The stored Secrets are being re-encrypted. */
    REENCRYPT_ACTIVE,
    /** All Secrets use the new key, and the old key is removed. */
    REENCRYPT_FINISHED;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<RotationStage> ofWord(String word) {
        for (RotationStage each : values()) {
            if (each.word().equals(word)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** Returns true if no rotation is in progress. */
    boolean isAtRest() {
        return this == START || this == REENCRYPT_FINISHED;
    }
}
