package io.kvorum.apiserver.authn.external;

/** Thrown for a rejected token. The message uses upstream's wording, which users search for. */
final class TokenRejected extends Exception {
    private static final long serialVersionUID = 1;

    TokenRejected(String message) {
        super(message);
    }
}
