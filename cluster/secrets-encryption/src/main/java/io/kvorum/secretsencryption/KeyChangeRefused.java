package io.kvorum.secretsencryption;

/** A change of the keys of Secrets that cannot be made now; the text says why and what to do. */
final class KeyChangeRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    KeyChangeRefused(String message) {
        super(message);
    }
}
