package io.kvorum.ingress;

/** Values that cannot be applied; the message names them for the user. */
final class InvalidValues extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidValues(String message) {
        super(message);
    }
}
