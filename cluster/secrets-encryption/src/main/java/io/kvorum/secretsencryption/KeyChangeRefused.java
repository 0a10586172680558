package io.kvorum.secretsencryption;

/** Thrown when the encryption keys cannot be changed now. The message says why and what to do. */
final class KeyChangeRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    KeyChangeRefused(String message) {
        super(message);
    }
}
