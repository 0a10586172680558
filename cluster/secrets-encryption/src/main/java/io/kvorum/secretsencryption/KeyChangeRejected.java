package io.kvorum.secretsencryption;

/** Thrown when the encryption keys cannot be changed now. The message says why and what to do. */
final class KeyChangeRejected extends RuntimeException {
    private static final long serialVersionUID = 1;

    KeyChangeRejected(String message) {
        super(message);
    }
}
